/** The repairs for the known messages of kube-proxy and of network add-ons. */
import type { Pod } from '../../../../api/types/core-v1.js'
import { type MessageId, messages } from '../../../errors/components/messages.js'
import { editCommand, kubectlOn, logCommand } from '../../../objects/kubectl.js'
import type { Snapshot } from '../../../snapshot/snapshot.js'
import { networkSubject, subjectText } from '../../../objects/subject.js'
import { adviceOn } from '../../node/on-node.js'
import type { LogRule } from './addon-logs.js'
import type { Addon } from './addons.js'
import { patchContainerCommand, restartCommand } from './repairs.js'

const raiseLimit = 'Raise that sysctl, also in /etc/sysctl.d.'

export function daemonErrors(cluster: Snapshot, addon: Addon, pod: Pod): readonly LogRule[] {
  const node = pod.spec?.nodeName ?? ''
  const name = subjectText(addon.subject)
  const { privileged, capabilities } = addon.container.securityContext ?? {}
  const isPrivileged = privileged || capabilities?.add?.includes('NET_ADMIN')
  const configMap = addon.spec.volumes?.find((volume) => volume.configMap)?.configMap?.name
  const editConfig = editCommand(configMap ? { ...addon.subject, kind: 'ConfigMap', name: configMap } : addon.subject)
  const onNode = (id: MessageId, script: string): LogRule => ({ id, ...adviceOn(cluster, node, messages[id].remedy, script) })
  return [
    { id: 'weaveRange', commands: [editCommand(addon.subject)] },
    { id: 'dummyInterfaces' },
    { id: 'weaveBridge', commands: [`${kubectlOn('set env', addon.subject)} -c weave WEAVE_NO_FASTDP=true`] },
    {
      id: 'notPrivileged',
      refine: () => (isPrivileged ? undefined : {}),
      commands: [patchContainerCommand(addon, { securityContext: { privileged: true } })],
    },
    { id: 'conntrackSize', commands: [editConfig, restartCommand(addon)] },
    { id: 'inotifyInstances', ...adviceOn(cluster, node, raiseLimit, 'sysctl -w fs.inotify.max_user_instances=8192') },
    onNode('ipvsModules', 'modprobe -a ip_vs ip_vs_rr ip_vs_wrr ip_vs_sh nf_conntrack'),
    { ...onNode('bridgeNetfilter', loadBridgeNetfilter), because: [networkSubject('BridgeModule', node)] },
    { id: 'flannelRange', commands: [editConfig, restartCommand(addon)] },
    { id: 'ipipModule', commands: ['kubectl edit ippools.crd.projectcalico.org'] },
    // Wait for a symptom, because BGP needs some time after every start.
    { id: 'calicoAddress', commands: [logCommand(pod)], isLatent: true },
    { id: 'flannelInterface', commands: [editCommand(addon.subject)] },
    {
      id: 'unauthorized',
      cause: `the API server rejects the ServiceAccount token of ${name}, so its pods receive no changes`,
      because: [{ kind: 'ServiceAccount', namespace: addon.subject.namespace, name: addon.spec.serviceAccountName ?? '' }],
      remedy: 'Restart the pods, so that they get new tokens.',
      commands: [restartCommand(addon)],
    },
    { id: 'serviceRules', commands: [logCommand(pod)] },
    { id: 'podNetworkSync', commands: [logCommand(pod)] },
    { id: 'vxlanModule', commands: [logCommand(pod)] },
    { id: 'iptablesBackend', commands: [logCommand(pod)] },
  ]
}

export const loadBridgeNetfilter = 'modprobe br_netfilter && echo br_netfilter > /etc/modules-load.d/br_netfilter.conf'
