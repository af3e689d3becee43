/** The errors in the logs of kube-proxy and of network add-ons that point to a cause. */
import type { Pod } from '../../../../api/types/core-v1.js'
import { editCommand, kubectlOn, logCommand } from '../../../kubectl.js'
import type { Snapshot } from '../../../snapshot.js'
import { networkSubject, subjectText } from '../../../subject.js'
import { adviceOn } from '../../node/on-node.js'
import type { LogRule } from './addon-logs.js'
import type { Addon } from './addons.js'
import { patchContainerCommand, restartCommand } from './repairs.js'

export function daemonErrors(cluster: Snapshot, addon: Addon, pod: Pod): readonly LogRule[] {
  const node = pod.spec?.nodeName ?? ''
  const name = subjectText(addon.subject)
  const { privileged, capabilities } = addon.container.securityContext ?? {}
  const isPrivileged = privileged || capabilities?.add?.includes('NET_ADMIN')
  const configMap = addon.spec.volumes?.find((volume) => volume.configMap)?.configMap?.name
  const editConfig = editCommand(configMap ? { ...addon.subject, kind: 'ConfigMap', name: configMap } : addon.subject)
  return [
    {
      pattern: /Network (\S+) overlaps with existing route (\S+) on host/,
      cause: ([range, route]) => `IPALLOC_RANGE ${range} of ${name} overlaps the route to ${route} on ${node}`,
      remedy:
        'If the route belongs to another pod network, remove one of the two networks. Otherwise, set IPALLOC_RANGE of the weave container to a range that no host uses.',
      commands: [editCommand(addon.subject)],
    },
    {
      pattern: /creating dummy interface: operation not supported/,
      cause: `${name} cannot create its bridge: the kernel of ${node} has no dummy interfaces`,
      remedy: 'Install the dummy kernel module, or use another pod network.',
    },
    {
      // Without Open vSwitch, the first start falls back to a plain bridge, which every later start rejects.
      pattern: /Existing bridge type \\?"bridge\\?" is different than requested \\?"bridged_fastdp/,
      cause: `${name} requests the fast datapath, but its bridge on ${node} was created without Open vSwitch`,
      remedy: 'If no node has the openvswitch kernel module, turn off the fast datapath. Otherwise, install it on this node and reboot.',
      commands: [`${kubectlOn('set env', addon.subject)} -c weave WEAVE_NO_FASTDP=true`],
    },
    {
      // A container runtime mounts /proc/sys and /sys read-only unless the container is privileged.
      pattern: /operation not permitted|permission denied|you must be root|\/sys\/\S+ read-only file system/i,
      repeats: 2,
      cause: () => (isPrivileged ? undefined : `${name} cannot change the node's network: its container is not privileged`),
      remedy: 'Set securityContext.privileged to true.',
      commands: [patchContainerCommand(addon, { securityContext: { privileged: true } })],
    },
    {
      pattern: /(?:nf_conntrack_max|nf_conntrack\/parameters\/hashsize): (?:permission denied|read-only|operation not supported)/,
      cause: `${name} cannot resize the conntrack table on ${node}`,
      remedy: 'This is usual on a node that is itself a container. Set conntrack.maxPerCore to 0, and restart kube-proxy.',
      commands: [editConfig, restartCommand(addon)],
    },
    {
      pattern: /failed complete: too many open files|fsnotify.*too many open files/,
      cause: `${name} cannot watch its configuration: fs.inotify.max_user_instances is exhausted on ${node}`,
      ...adviceOn(cluster, node, 'Raise the limit.', 'sysctl -w fs.inotify.max_user_instances=8192'),
    },
    {
      pattern: /can't use the IPVS proxier|IPVS proxier will not be used/,
      cause: `${name} uses mode ipvs, but ${node} lacks the IPVS kernel modules`,
      ...adviceOn(cluster, node, 'Load the modules, or choose another mode.', 'modprobe -a ip_vs ip_vs_rr ip_vs_wrr ip_vs_sh nf_conntrack'),
    },
    {
      pattern: /Failed to check br_netfilter/,
      cause: `${name} cannot start: the br_netfilter kernel module is not loaded on ${node}`,
      because: [networkSubject('BridgeModule', node)],
      ...adviceOn(cluster, node, 'Load the module now and at every boot.', loadBridgeNetfilter),
    },
    {
      pattern: /subnet "([^"]+)" specified in the flannel net config doesn't contain "([^"]+)" PodCIDR/,
      cause: ([network, podCidr]) => `Network ${network} in net-conf.json of ${name} does not contain the pod CIDR ${podCidr} of ${node}`,
      remedy: 'Set Network to the --cluster-cidr of kube-controller-manager, and restart flannel.',
      commands: [editConfig, restartCommand(addon)],
    },
    {
      // Calico retries every second and stays ready. Later releases log the second message, for every kind of tunnel.
      pattern: /Failed to add IPIP tunnel device|Failed to configure tunnel device.*not supported.*tunl0/,
      repeats: 3,
      cause: `${name} cannot create its IP-in-IP tunnel: the kernel of ${node} lacks the ipip module`,
      remedy: 'Install the module on each node, or set ipipMode to Never and vxlanMode to Always in each IPPool.',
      commands: ['kubectl edit ippools.crd.projectcalico.org'],
      confidence: 'likely',
    },
    {
      pattern: /Unable to auto-detect an IPv4 address|is already using the IPv4 address|BGP not established with/,
      cause: `Calico on ${node} does not reach its peers with the address from IP_AUTODETECTION_METHOD of ${name}`,
      remedy:
        "The method selects the wrong interface, or port 179 is blocked. Set it to kubernetes-internal-ip to make Calico use the Node's InternalIP, and allow 179/TCP between nodes. With the Tigera operator, set this in the Installation.",
      commands: [logCommand(pod)],
      confidence: 'likely',
      // Wait for a symptom, because BGP needs some time after every start.
      isLatent: true,
    },
    {
      pattern: /Could not find valid interface matching (\S+?):|Failed to find interface to use that matches/,
      cause: ([wanted]) => `--iface of ${name} selects ${wanted ?? 'an interface'}, which ${node} does not have`,
      remedy: "Set --iface to the interface that has the Node's InternalIP.",
      commands: [editCommand(addon.subject)],
    },
    {
      pattern: /(?:Failed to (?:watch|list)|failed to list).*Unauthorized/,
      repeats: 3,
      cause: `the API server rejects the ServiceAccount token of ${name}, so its pods receive no changes`,
      because: [{ kind: 'ServiceAccount', namespace: addon.subject.namespace, name: addon.spec.serviceAccountName ?? '' }],
      remedy: 'Restart the pods, so that they get new tokens.',
      commands: [restartCommand(addon)],
    },
    {
      pattern:
        /(?<message>(?:Failed to execute iptables-restore|nftables sync failed|Failed to ensure chain exists|Failed to sync the proxy rules).*)/,
      repeats: 2,
      cause: `${name} cannot write the rules for Services on ${node}`,
      remedy: "Check that the node's kernel has the netfilter modules that the error names.",
      commands: [logCommand(pod)],
    },
    {
      pattern: /Failed to sync the pod network.*?err(?:or)?="?(?<message>.*?)"?$/,
      cause: `${name} cannot set up the pod network on ${node}`,
      remedy: 'Correct the problem on the node. The add-on retries automatically.',
      commands: [logCommand(pod)],
    },
  ]
}

export const loadBridgeNetfilter = 'modprobe br_netfilter && echo br_netfilter > /etc/modules-load.d/br_netfilter.conf'
