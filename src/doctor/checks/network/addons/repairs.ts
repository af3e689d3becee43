/** Builds the commands that repair an add-on. */
import { sh } from '../../../../base/shell-word.js'
import type { Advice } from '../../../findings/check.js'
import { kubectlOn, patchCommand } from '../../../objects/kubectl.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { controlPlaneNodes, staticPods } from '../../control-plane/components.js'
import { adviceOn } from '../../node/on-node.js'
import type { Addon } from './addons.js'

export const restartCommand = ({ subject }: Addon): string => kubectlOn('rollout restart', subject)

export const patchPodsCommand = ({ subject }: Addon, spec: object): string => patchCommand(subject, { spec: { template: { spec } } })

export const patchContainerCommand = (addon: Addon, fields: object): string =>
  patchPodsCommand(addon, { containers: [{ name: addon.container.name, ...fields }] })

/** Returns the advice that recreates the missing objects of an add-on in the way that the cluster was installed. */
export function reinstallAdvice(cluster: Snapshot, name: 'coredns' | 'kube-proxy' | 'network'): Advice {
  const remedy = `Reinstall the ${name} add-on.`
  const pods = staticPods(cluster)
  const [node] = controlPlaneNodes(pods)
  if (!node) return { remedy: `Reinstall the ${name} add-on with the tool that created the cluster.` }
  const { local } = cluster
  if (local?.cluster && !local.commandOn(node, 'true')) return { remedy, commands: [sh`quorate up ${local.cluster}`] }
  const tool = pods.some(({ spec }) => spec?.containers[0]?.image?.startsWith('quorate/')) ? 'quorate' : 'kubeadm'
  const script = [
    "kubectl --kubeconfig /etc/kubernetes/admin.conf get configmap kubeadm-config -n kube-system -o 'jsonpath={.data.ClusterConfiguration}' > /run/cluster.yaml",
    sh`${tool} init phase addon ${name} --config /run/cluster.yaml`,
  ]
  return adviceOn(cluster, node, remedy, script.join(' && '))
}
