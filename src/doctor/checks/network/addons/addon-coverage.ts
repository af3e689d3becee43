import { isPodActive } from '../../../../api/pods/pod-state.js'
import { untoleratedTaint } from '../../../../api/selectors/node.js'
import type { DaemonSet } from '../../../../api/types/apps-v1.js'
import type { Node } from '../../../../api/types/core-v1.js'
import { daemonTolerations, placementOf } from '../../../../controllers/daemonset/nodes.js'
import type { Check, Finding } from '../../../findings/check.js'
import { editCommand } from '../../../objects/kubectl.js'
import { gathered } from '../../../findings/partly-checked.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { subjectText } from '../../../objects/subject.js'
import type { Conclusion } from '../../../findings/conclusion.js'
import { nodesText } from '../../node/nodes.js'
import { labelsText } from '../services.js'
import { type Addon, addonsOf, bringsNetwork, needsAddons, productOf, servedBy } from './addons.js'
import { readConfigMap } from '../../../snapshot/config-maps.js'
import { clusterSettings } from './cluster-settings.js'
import { patchPodsCommand, reinstallAdvice } from './repairs.js'
import { isReady } from '../../../../api/conditions.js'
import { networkName } from '../../../../network/manifests.js'

/** Finds add-ons that were deleted or that skip a node. They leave no failing pod, and their old rules and routes work for a while. */
export const addonCoverage: Check = {
  id: 'addon-coverage',
  area: 'network',
  title: 'nodes on which no DaemonSet runs kube-proxy or the pod network',
  explanation: {
    reads: 'Nodes, DaemonSets and pods.',
    manually: 'Check that the node selector and tolerations of each network DaemonSet cover every node.',
    commands: ['kubectl get daemonsets -A', 'kubectl get nodes --show-labels'],
  },
  run(cluster) {
    const nodes = cluster.nodes.filter(needsAddons)
    // Skip a view of another namespace, which does not show the add-ons.
    if (nodes.length === 0 || !cluster.pods.some(({ metadata }) => metadata.namespace === 'kube-system')) return []
    return gathered([proxyCoverage(cluster, nodes), networkCoverage(cluster, nodes)])
  },
}

const namesOf = (nodes: readonly Node[]): readonly string[] => nodes.map(({ metadata }) => metadata.name ?? '')

async function proxyCoverage(cluster: Snapshot, all: readonly Node[]): Promise<Finding | undefined> {
  // Count every running proxy, because it can be a static pod or belong to a DaemonSet that an export lacks.
  const proxies = cluster.pods.filter((pod) => isPodActive(pod) && pod.metadata.name?.startsWith('kube-proxy'))
  const proxied = new Set(proxies.map(({ spec }) => spec?.nodeName))
  const nodes = all.filter(({ metadata }) => !proxied.has(metadata.name))
  if (nodes.length === 0 || cluster.daemonSets.some(canReplaceProxy)) return undefined
  const addons = await addonsOf(cluster, 'proxy')
  if (addons.length > 0) return skippedNodes(addons, nodes)
  // Some distributions run kube-proxy outside the API, so only the remains of the add-on show that it is missing.
  const remains = await readConfigMap(cluster, { namespace: 'kube-system', name: 'kube-proxy' })
  if (!remains) return undefined
  const { isProxyDisabled, hasCompactNodes } = await clusterSettings(cluster)
  if (isProxyDisabled) return undefined
  if (hasCompactNodes) return missingStaticPod('proxy', nodes)
  return {
    cause: 'DaemonSet kube-system/kube-proxy does not exist, so changes to Services are not applied on any node',
    about: servedBy('proxy', namesOf(nodes)),
    evidence: ['ConfigMap kube-system/kube-proxy exists, and no add-on that replaces kube-proxy is installed'],
    ...reinstallAdvice(cluster, 'kube-proxy'),
  }
}

/** Reports compact nodes without the static pod of an add-on. It skips nodes that are down, whose pods may have been deleted. */
function missingStaticPod(role: 'proxy' | 'network', lacking: readonly Node[]): Finding | undefined {
  const name = role === 'proxy' ? 'kube-proxy' : networkName
  const nodes = lacking.filter((node) => isReady(node))
  if (nodes.length === 0) return undefined
  return {
    cause: `the static pod ${name} does not run on ${nodesText(nodes)}`,
    about: servedBy(role, namesOf(nodes)),
    evidence: ['the cluster has compact nodes, which run this add-on without a DaemonSet'],
    remedy: `Restore /etc/kubernetes/manifests/${name}.yaml there, or replace the node.`,
  }
}

/** Calico replaces kube-proxy only with its eBPF data plane, for which it must reach the API server without a Service. */
function canReplaceProxy({ metadata: { name = '' }, spec }: DaemonSet): boolean {
  const variables = (spec?.template.spec?.containers ?? []).flatMap(({ env = [] }) => env.map((each) => each.name))
  if (name.includes('calico')) return variables.includes('KUBERNETES_SERVICE_HOST') || variables.includes('FELIX_BPFENABLED')
  return /cilium|anetd|kube-router|antrea|ovn|loxilb/.test(name)
}

/** The networks whose ConfigMap outlives their DaemonSet. Weave Net comes last, because deleting its whole manifest leaves one too. */
const knownNetworks = [
  { namespace: 'kube-flannel', daemonSet: 'kube-flannel-ds', configMap: 'kube-flannel-cfg', remedy: "Apply flannel's manifest again." },
  { namespace: 'kube-system', daemonSet: 'quorate-network', configMap: 'quorate-network' },
  { namespace: 'kube-system', daemonSet: 'weave-net', configMap: 'weave-net', remedy: "Apply Weave Net's manifest again." },
]

async function networkCoverage(cluster: Snapshot, nodes: readonly Node[]): Promise<Finding | undefined> {
  const addons = await addonsOf(cluster, 'network')
  // Skip a Calico DaemonSet that selects no nodes, which cloud providers keep until NetworkPolicy is turned on.
  const expected = addons.filter((addon) => productOf(addon) && (addon.pods.length > 0 || productOf(addon) !== 'calico'))
  if (addons.length > 0) return expected.length > 0 ? skippedNodes([...expected, ...addons], nodes) : undefined
  const agents = cluster.pods.filter((pod) => isPodActive(pod) && pod.spec && bringsNetwork(pod.spec))
  const lacking = nodes.filter(({ metadata }) => !agents.some(({ spec }) => spec?.nodeName === metadata.name))
  if (agents.some(({ metadata, spec }) => metadata.name === `${networkName}-${spec?.nodeName}`)) return missingStaticPod('network', lacking)
  if (agents.length > 0) return undefined
  // Stop at the first match, because the bundles of earlier releases lack the later reads.
  for (const { namespace, daemonSet, configMap, remedy } of knownNetworks) {
    const remains = await readConfigMap(cluster, { namespace, name: configMap })
    // Only a cluster of compact nodes stores the backend there.
    if (configMap === networkName && remains?.data?.backend) return missingStaticPod('network', lacking)
    if (remains)
      return {
        cause: `DaemonSet ${namespace}/${daemonSet} does not exist, so no add-on maintains the pod network`,
        about: servedBy('network', namesOf(nodes)),
        evidence: ['its ConfigMap exists, and no other DaemonSet installs a CNI configuration'],
        ...(remedy ? { remedy } : reinstallAdvice(cluster, 'network')),
        confidence: 'likely',
        symptom: 'setting',
      }
  }
  return undefined
}

function skippedNodes(addons: readonly Addon[], nodes: readonly Node[]): Finding | undefined {
  const placements = addons.map(({ object }) => placementOf(object as DaemonSet))
  const running = new Set(addons.flatMap(({ pods }) => pods.map(({ spec }) => spec?.nodeName)))
  const skipped = nodes.filter((node) => !running.has(node.metadata.name) && !placements.some((placement) => placement(node).run))
  const [[addon], [node]] = [addons, skipped]
  if (!addon || !node) return undefined
  const { why, ...advice } = exclusionOf(addon, node)
  return {
    cause: `${subjectText(addon.subject)} does not run on ${nodesText(skipped)}: ${why}`,
    about: [addon.subject, ...servedBy(addon.role, namesOf(skipped))],
    evidence: [addon.role === 'proxy' ? 'changes to Services are not applied there' : 'no add-on maintains the pod network there'],
    ...advice,
  }
}

function exclusionOf(addon: Addon, { metadata, spec }: Node): Conclusion {
  const unmatched = Object.entries(addon.spec.nodeSelector ?? {}).filter(([key, value]) => metadata.labels?.[key] !== value)
  if (unmatched.length > 0)
    return {
      why: `its nodeSelector requires ${labelsText(Object.fromEntries(unmatched))}`,
      remedy: 'Remove that label from the nodeSelector.',
      commands: [patchPodsCommand(addon, { nodeSelector: Object.fromEntries(unmatched.map(([key]) => [key, null])) })],
    }
  const taint = untoleratedTaint(spec?.taints, daemonTolerations(addon.spec), ['NoExecute', 'NoSchedule'])
  if (taint)
    return {
      why: `it does not tolerate the taint ${taint.key}:${taint.effect}`,
      remedy: 'Let it tolerate every taint.',
      commands: [patchPodsCommand(addon, { tolerations: [{ operator: 'Exists' }] })],
    }
  return { why: 'its node affinity excludes the node', remedy: 'Correct the node affinity.', commands: [editCommand(addon.subject)] }
}
