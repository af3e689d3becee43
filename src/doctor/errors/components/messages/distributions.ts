/** The messages of k3s and RKE2, which run the components inside one service, and share the code that joins a node. */
import type { Message } from '../message.js'

export const distributionMessages = {
  nodePassword: {
    is: 'cause',
    patterns: [/Node password rejected|unable to verify (?:hash|password) for node|duplicate node name found/],
    cause: 'the server rejects the node, because it has registered another node with the same name',
    remedy:
      'Set a unique host name or --node-name. If the node was reinstalled, remove its old Node object and the Secret NODE.node-password.k3s or NODE.node-password.rke2 in kube-system.',
    confirm: 'kubectl get nodes',
  },
  datastoreToken: {
    is: 'cause',
    patterns: [/bootstrap data already found and encrypted with different token/],
    cause: 'the datastore was created with another token than the one that {who} has',
    remedy:
      "Pass the first server's token, which is in server/token under its data directory, with --token. A new cluster needs an empty datastore.",
  },
  joinToken: {
    is: 'cause',
    patterns: [
      /token CA hash does not match|\/v1-(?:k3s|rke2)\/\S{1,200}: 401 Unauthorized|[Ff]ailed to retrieve agent config\w*: not authorized/,
      /failed to normalize (?:server )?token|msg="(?:Error: )?--token is required/,
    ],
    cause: 'the token with which {who} joins is missing, or is not that of the server',
    remedy: "Copy server/node-token from the server's data directory to the node's token setting, and restart the service.",
  },
  supervisorUnreachable: {
    is: 'effect',
    patterns: [
      /failed to get CA certs(?: at \S+)?: (?<message>.*)/,
      /retrieve agent configuration.{0,300}(?<message>context deadline exceeded|connection re\w+|EOF)/,
    ],
    cause: '{who} cannot reach the server that it should join',
    remedy:
      "Start that server, and open its port in the firewall. The URL needs port 6443 for k3s or 9345 for RKE2, and its host must be in NO_PROXY. The first server must have no such URL. An address on 127.0.0.1 is the node's own load balancer for that URL.",
  },
  serverSettingsDiffer: {
    is: 'cause',
    patterns: [/critical configuration (?:value )?mismatch/],
    cause: '{who} has other cluster-wide settings than the server that it joins',
    remedy: 'Use the same network ranges, cluster domain, network plugin and disabled components on all servers.',
  },
  memberAddressChanged: {
    is: 'cause',
    patterns: [/this server is (?:a )?not a member of the etcd cluster/],
    cause: "the name or IP address of {node} is no longer the one in etcd's member list",
    remedy:
      'Restore the earlier address, and make it static. On an only server, save a snapshot, and start it once with --cluster-reset instead.',
    confirm: 'ip -brief address',
  },
  filesNewerThanDatastore: {
    is: 'cause',
    patterns: [/newer than datastore and could cause a cluster outage/],
    cause: 'certificates or keys on the disk of {node} were changed after the copies in the datastore, so {who} does not start',
    remedy: 'Move the files that the error names to a backup directory, and restart the service, which restores them from the datastore.',
  },
  datastoreDamaged: {
    is: 'cause',
    patterns: [/(?:\/registry\/|kine|storage endpoint|preparing server).{0,400}database disk image is malformed/],
    cause: 'the SQLite datastore of {who} is damaged, as happens after a power loss, a full disk or a disk error',
    remedy:
      'Stop the service, and copy server/db under its data directory. Then replace that whole directory and server/token with their backups.',
  },
  ipFamilies: {
    is: 'cause',
    patterns: [/(?<message>cluster-cidr: .{0,300}must share the same IP version)/],
    cause: 'cluster-cidr, service-cidr and node-ip of {who} do not have the same IP families',
    remedy: 'For dual stack, list an IPv4 and an IPv6 value in each of the three, in the same order. Otherwise, use one family in all.',
  },
  cisProfile: {
    is: 'cause',
    patterns: [/(?<message>invalid kernel parameter value [\w.]+=\d+ - expected \d+|missing required: (?:user|group): unknown \w+ etcd)/],
    cause: '{node} lacks the sysctls or the etcd account that the CIS profile of RKE2 requires',
    remedy: "Copy RKE2's file rke2-cis-sysctl.conf to /etc/sysctl.d, and load it. On a server, also create the user and the group etcd.",
  },
  memoryCgroup: {
    is: 'cause',
    patterns: [/[Ff]ailed to find (?:memory|cpuset) cgroup/],
    cause: '{node} lacks a cgroup controller that the kubelet needs',
    remedy:
      "Add cgroup_memory=1 cgroup_enable=memory to the kernel's command line, which is in cmdline.txt on a Raspberry Pi, and reboot. A node in a container needs the controllers to be delegated.",
    confirm: 'cat /proc/cmdline /sys/fs/cgroup/cgroup.controllers',
  },
} as const satisfies Record<string, Message>

/** The messages with which the service waits for a component that only another log explains. */
export const distributionEffects = {
  ownEtcdDown: {
    is: 'effect',
    patterns: [
      /Pod for etcd not synced|Failed to test (?:etcd|data store) connection|Failed to check local etcd status/,
      /"logger":"etcd-client".{0,60}-k3s\d.{0,600}127\.0\.0\.1:2379/,
    ],
    cause: '{who} waits for its own etcd, which does not start or has no quorum',
    remedy:
      "With several servers, start a majority of them, and open ports 2379 and 2380 between them. RKE2 runs etcd in a pod, so read its log in /var/log/pods. If it has none, the kubelet's and containerd's logs in /var/lib/rancher/rke2/agent show why, such as an image that cannot be pulled.",
    blames: ['etcd'],
  },
  ownKubeletExits: {
    is: 'effect',
    patterns: [/Kubelet exited: exit status/],
    cause: 'the kubelet that {who} starts keeps exiting',
    remedy:
      'Pass /var/lib/rancher/rke2/agent/logs/kubelet.log to the doctor. A flag in kubelet-arg that this version does not have is a usual cause.',
    isSummary: true,
  },
} as const satisfies Record<string, Message>
