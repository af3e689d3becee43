/** The messages of kube-proxy, of network plugins, and of the kubelet and runtimes about the pod network. */
import { runtimes } from '../component.js'
import type { Message } from '../message.js'

const network = ['network'] as const
const daemons = ['kube-proxy', 'network'] as const
const callers = ['kubelet', ...runtimes] as const

export const networkMessages = {
  weaveRange: {
    is: 'cause',
    from: network,
    patterns: [/Network (?<range>\S+) overlaps with existing route (?<route>\S+) on host/],
    cause: 'IPALLOC_RANGE {range} of {who} overlaps the route to {route} on {node}',
    remedy:
      'If the route belongs to another pod network, remove one of the two networks. Otherwise, set IPALLOC_RANGE of the weave container to a range that no host uses.',
    confirm: 'ip route',
  },
  dummyInterfaces: {
    is: 'cause',
    from: network,
    patterns: [/creating dummy interface: operation not supported/],
    cause: '{who} cannot create its bridge: the kernel of {node} has no dummy interfaces',
    remedy: 'Install the dummy kernel module, or use another pod network.',
  },
  // Without Open vSwitch, the first start falls back to a plain bridge, which every later start rejects.
  weaveBridge: {
    is: 'cause',
    from: network,
    patterns: [/Existing bridge type "bridge" is different than requested "bridged_fastdp/],
    cause: '{who} requests the fast datapath, but its bridge on {node} was created without Open vSwitch',
    remedy: 'If no node has the openvswitch kernel module, turn off the fast datapath. Otherwise, install it on this node and reboot.',
  },
  conntrackSize: {
    is: 'cause',
    from: ['kube-proxy'],
    patterns: [/(?:nf_conntrack_max|nf_conntrack\/parameters\/hashsize): (?:permission denied|read-only|operation not supported)/],
    cause: '{who} cannot resize the conntrack table on {node}',
    remedy: 'This is usual on a node that is itself a container. Set conntrack.maxPerCore to 0, and restart kube-proxy.',
  },
  // A container runtime mounts /proc/sys and /sys read-only unless the container is privileged.
  notPrivileged: {
    is: 'exit',
    from: daemons,
    patterns: [/operation not permitted|permission denied|you must be root|\/sys\/\S+ read-only file system/i],
    cause: "{who} cannot change the node's network: its container is not privileged",
    remedy: 'Set securityContext.privileged to true.',
    repeats: 2,
    isCommon: true,
  },
  conntrackModule: {
    is: 'exit',
    patterns: [/\/proc\/sys\/net\/netfilter\/nf_conntrack_\w+: no such file/],
    cause: '{who} cannot start: the nf_conntrack kernel module is not loaded on {node}',
    remedy: 'Load the module now and at every boot.',
    confirm: 'lsmod | grep nf_conntrack',
  },
  ipvsModules: {
    is: 'cause',
    from: ['kube-proxy'],
    patterns: [/can't use the IPVS proxier|IPVS proxier will not be used/],
    cause: '{who} uses mode ipvs, but {node} lacks the IPVS kernel modules',
    remedy: 'Load the modules, or choose another mode.',
    confirm: 'lsmod | grep ip_vs',
  },
  bridgeNetfilter: {
    is: 'cause',
    from: network,
    patterns: [/Failed to check br_netfilter/],
    cause: '{who} cannot start: the br_netfilter kernel module is not loaded on {node}',
    remedy: 'Load the module now and at every boot.',
    confirm: 'lsmod | grep br_netfilter',
  },
  flannelRange: {
    is: 'cause',
    from: network,
    patterns: [/subnet "(?<network>[^"]+)" specified in the flannel net config doesn't contain "(?<podCidr>[^"]+)" PodCIDR/],
    cause: 'Network {network} in net-conf.json of {who} does not contain the pod CIDR {podCidr} of {node}',
    remedy: 'Set Network to the --cluster-cidr of kube-controller-manager, and restart flannel.',
  },
  noPodCidr: {
    is: 'cause',
    from: network,
    patterns: [/node "(?<name>[\w.-]{1,253})" pod cidr not assigned/, /required IPv[46] PodCIDR not available|node\.Spec\.PodCIDR not set/],
    cause: '{who} cannot start, because the Node {name|object} has no pod CIDR',
    remedy: 'Pass --allocate-node-cidrs=true and --cluster-cidr to kube-controller-manager. {podRange}',
    confirm: 'kubectl get nodes -o custom-columns=NAME:.metadata.name,CIDR:.spec.podCIDR',
  },
  // Calico retries every second and stays ready. Later releases log the second message, for every kind of tunnel.
  ipipModule: {
    is: 'cause',
    from: network,
    patterns: [/Failed to add IPIP tunnel device|Failed to configure tunnel device.*not supported.*tunl0/],
    cause: '{who} cannot create its IP-in-IP tunnel: the kernel of {node} lacks the ipip module',
    remedy: 'Install the module on each node, or set ipipMode to Never and vxlanMode to Always in each IPPool.',
    repeats: 3,
    isLikely: true,
  },
  vxlanModule: {
    is: 'cause',
    from: network,
    patterns: [/(?:failed to register network|Error registering network|flannel exited|vxlan).{0,100}operation not supported/i],
    cause: '{who} cannot create its VXLAN interface: the kernel of {node} lacks the vxlan module',
    remedy: 'Install the module. Ubuntu on a Raspberry Pi has it in linux-modules-extra-raspi.',
    confirm: 'modinfo vxlan',
    isLikely: true,
  },
  calicoAddress: {
    is: 'cause',
    from: network,
    patterns: [
      /(?:Unable to auto-detect|Couldn't autodetect) (?:an )?IPv4 address|is already using the IPv4 address|Calico requires each compute host to have a unique IP|BGP not established with/,
    ],
    cause: 'Calico on {node} does not reach its peers with the address from IP_AUTODETECTION_METHOD of {who}',
    remedy:
      "The method selects the wrong interface, or port 179 is blocked. Set it to kubernetes-internal-ip to make Calico use the Node's InternalIP, and allow 179/TCP between nodes. With the Tigera operator, set this in the Installation.",
    confirm: 'ip -brief address',
    isLikely: true,
  },
  calicoDatastore: {
    is: 'effect',
    patterns: [/Unable to access datastore to query node configuration/],
    cause: 'Calico on {node} cannot reach its datastore, which is etcd or the API server',
    remedy:
      "With etcd, correct ETCD_ENDPOINTS, which needs a scheme, and its certificates. Otherwise, repair kube-proxy on the node. Also open the datastore's port to the node.",
  },
  flannelInterface: {
    is: 'cause',
    from: network,
    patterns: [/Could not find valid interface matching (?<wanted>\S+?):/, /Failed to find interface to use that matches/],
    cause: '--iface of {who} selects {wanted|an interface}, which {node} does not have',
    remedy: "Set --iface to the interface that has the Node's InternalIP.",
    confirm: 'ip -brief address',
  },
  iptablesBackend: {
    is: 'exit',
    from: daemons,
    patterns: [
      /(?<message>(?:can't initialize ip6?tables table|Could not fetch rule set generation id|iptables is not (?:supported|available)).*)/,
    ],
    cause: '{who} cannot use iptables on {node}',
    remedy: "Load the kernel's iptables or nftables modules, and use an image whose iptables has the same back end as the node.",
    confirm: 'iptables --version; lsmod | grep -e ip_tables -e nf_tables',
  },
  netfilterTools: {
    is: 'cause',
    from: daemons,
    patterns: [
      /(?<message>Kernel and userspace incompatible|is incompatible, use 'nft' tool|ip6?tables-(?:legacy|nft)-save command failed)/,
    ],
    cause: 'the iptables or ipset in the image of {who} does not fit the kernel of {node}, or the rules that newer tools have written',
    remedy:
      "Upgrade it to a release for this kernel, and let it use the node's iptables back end. Calico has FELIX_IPTABLESBACKEND for that.",
    confirm: 'iptables --version; uname -r',
    isLikely: true,
  },
  ciliumDevice: {
    is: 'cause',
    from: network,
    patterns: [/unable to determine direct routing device/i],
    cause: "Cilium finds no interface with the Node's IP address, or several",
    remedy: "Set the Helm values devices and nodePort.directRoutingDevice to the node's interface, or correct the kubelet's --node-ip.",
    confirm: 'ip -brief address',
  },
  proxyNodeName: {
    is: 'effect',
    from: ['kube-proxy'],
    patterns: [/Failed to retrieve node info.{0,20}nodes "(?<name>[\w.-]{1,253})" not found/],
    cause: '{who} looks for the Node {name}, which does not exist',
    remedy: "Set its --hostname-override to the node's name.",
    confirm: 'kubectl get nodes',
  },
  serviceRules: {
    is: 'cause',
    from: daemons,
    patterns: [
      /(?<message>(?:Failed to execute iptables-restore|nftables sync failed|Failed to ensure chain exists|Failed to sync the proxy rules).*)/,
    ],
    cause: '{who} cannot write the rules for Services on {node}',
    remedy: 'Load the netfilter modules that the error names. If the kernel was just upgraded, reboot, or return to the earlier kernel.',
    repeats: 2,
  },
  podNetworkSync: {
    is: 'cause',
    from: network,
    patterns: [/Failed to sync the pod network.*?err(?:or)?="?(?<message>.*?)"?$/],
    cause: '{who} cannot set up the pod network on {node}',
    remedy: 'Correct the problem on the node. The add-on retries automatically.',
  },
  staleBridge: {
    is: 'cause',
    from: callers,
    patterns: [/"(?<bridge>[\w.-]{1,15})" already has an IP address different from/],
    cause: 'new pods cannot start on {node}, because the bridge {bridge} has an address from an earlier pod CIDR',
    remedy: "Delete the bridge, which has an address from an earlier pod CIDR. Then recreate the node's pods.",
    confirm: 'ip address show {bridge}',
  },
  pluginMissing: {
    is: 'cause',
    from: callers,
    patterns: [/failed to find plugin "(?<plugin>[\w.-]{1,100})" in path \[(?<directory>[\w./-]{1,200})/, /failed to find plugin/],
    cause: 'new pods cannot start on {node}, because {directory|the CNI directory} lacks the CNI plugin {plugin|that they need}',
    remedy: 'Install the CNI plugins in that directory on the node.',
    confirm: 'ls {directory}',
  },
  addressesExhausted: {
    is: 'cause',
    from: callers,
    patterns: [/no IP addresses available/],
    cause: 'new pods cannot start on {node}, because its pod CIDR has no free IP address',
    remedy: 'Run fewer pods on the node, or delete the leases of pods that no longer exist from /var/lib/cni/networks.',
    confirm: 'ls /var/lib/cni/networks/*',
  },
  subnetExhausted: {
    is: 'cause',
    from: callers,
    patterns: [/failed to assign an IP address to container/],
    cause: "new pods cannot start on {node}, because the VPC's network plugin has no free IP address for them",
    remedy:
      "Check the free addresses of the node's subnet, and the limit of its instance type. Add a subnet, turn on prefix delegation, or run fewer pods on the node. The log of aws-node shows if it lacks an IAM permission instead.",
    repeats: 3,
    isLikely: true,
  },
  pluginVersion: {
    is: 'cause',
    from: callers,
    patterns: [/(?<message>incompatible CNI versions.*|plugin \S+ does not support config version.*|unsupported CNI result version.*)/],
    cause: "the CNI plugins on {node} do not support the cniVersion of the network's configuration",
    remedy: 'Upgrade the plugins, or set a cniVersion in /etc/cni/net.d that they support.',
    confirm: 'grep -r cniVersion /etc/cni/net.d',
  },
  agentNotRunning: {
    is: 'effect',
    from: callers,
    patterns: [
      /(?<file>\/run\/flannel\/subnet\.env|\/var\/lib\/calico\/nodename|\/var\/run\/cilium\/cilium\.sock|127\.0\.0\.1:(?:6784|50051)): (?:connect: )?(?:no such file|connection refused)/,
    ],
    cause: "new pods cannot start on {node}, because the network plugin's agent is not running and has not created {file}",
    remedy:
      "Read the log of the agent's pod. Flannel fails unless the nodes have pod CIDRs inside its network. If that plugin was removed, remove its leftover file from /etc/cni/net.d.",
    confirm: 'ls /etc/cni/net.d; kubectl get pods -A -o wide',
    blames: network,
  },
  pluginOfOtherCluster: {
    is: 'cause',
    from: callers,
    patterns: [/error getting ClusterInformation: .{0,400}signed by unknown authority/],
    cause: "new pods cannot start on {node}, because Calico's CNI plugin has the CA of an earlier cluster, or connects through a proxy",
    remedy:
      "Move Calico's leftover files out of /etc/cni/net.d, and restart the pod of the current network plugin. If the runtime has a proxy, add the Service range to its NO_PROXY.",
    confirm: 'ls -l /etc/cni/net.d',
  },
  pluginCredentials: {
    is: 'cause',
    from: callers,
    patterns: [/ClusterInformation: connection is unauthorized/, /Multus: .{0,400}: Unauthorized/],
    cause: 'new pods cannot start on {node}, because the API server rejects the token of the CNI plugin',
    remedy:
      "Restart the plugin's pod on the node, such as calico-node, which renews the token. If the plugin was removed, remove its leftover files from /etc/cni/net.d.",
    confirm: 'ls -l /etc/cni/net.d',
    blames: network,
  },
} as const satisfies Record<string, Message>

const noCniConfiguration = {
  patterns: [
    /cni plugin not initialized|cni config uninitialized|[Nn]o networks? (?:config )?found in|[Nn]o CNI configuration file|NetworkPluginNotReady/,
  ],
  cause: '{node} has no pod network: /etc/cni/net.d has no valid CNI configuration',
  remedy:
    'Install a network plugin, such as Calico, Cilium or Flannel. If one is installed, read the log of its pod on this node. If the directory has a file, restart the container runtime.',
  confirm: 'ls /etc/cni/net.d /opt/cni/bin',
  blames: network,
}

/** A node that cannot start any pod has no pod network either, so the table lists these after the failed connections. */
export const networkEffects = {
  pluginFails: {
    is: 'effect',
    from: callers,
    patterns: [/plugin type="(?<plugin>[^"]+)"(?: name="[^"]*")? failed \(\w+\): (?<message>.+)/s],
    cause: 'new pods cannot start on {node}: network plugin {plugin} failed',
    remedy: "Find the network add-on's pod on that node, and check its status and log.",
    confirm: 'kubectl get pods -A -o wide',
    blames: network,
  },
  // The kubelet reports this state every five seconds. A runtime logs it only as it starts, and while a plugin is being installed.
  noPodNetwork: { ...noCniConfiguration, is: 'effect', from: ['kubelet'], repeats: 1 },
  noPodNetworkYet: { ...noCniConfiguration, is: 'warning', from: runtimes },
} as const satisfies Record<string, Message>
