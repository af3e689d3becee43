/** The messages of kubeadm. */
import { controlPlane } from '../component.js'
import type { Message } from '../message.js'

const from = ['kubeadm'] as const
const newToken = 'Run "kubeadm token create --print-join-command" on a control plane node, and use the command that it prints.'

export const kubeadmMessages = {
  notRoot: {
    is: 'cause',
    from,
    patterns: [/\[ERROR IsPrivilegedUser\]/],
    cause: 'kubeadm does not run as root',
    remedy: 'Run it with sudo.',
  },
  tooSmall: {
    is: 'cause',
    from,
    patterns: [/\[ERROR (?:NumCPU|Mem)\]: (?<message>.*)/],
    cause: '{node} has too few CPUs or too little memory for a control plane',
    remedy: 'It needs at least 2 CPUs and 1700 MB of memory.',
    confirm: 'nproc; free -m',
  },
  leftovers: {
    is: 'cause',
    from,
    patterns: [/\[ERROR (?:FileAvailable|DirAvailable)[\w./-]*\]: (?<message>.*)/],
    cause: '{node} has the files of an earlier "kubeadm init" or "kubeadm join"',
    remedy:
      'Check whether the node already belongs to a cluster. Only if that cluster can be discarded, run "kubeadm reset" first, which deletes its etcd data and certificates.',
    confirm: 'ls -l /etc/kubernetes /etc/kubernetes/manifests /var/lib/etcd',
  },
  preflightPort: {
    is: 'cause',
    from,
    patterns: [/\[ERROR Port-(?<port>\d+)\]/],
    cause: 'another process on {node} already uses port {port}, which kubeadm needs',
    remedy: 'Find that process. It is often left from an earlier "kubeadm init" or "kubeadm join", or belongs to MicroK8s or k3s.',
    confirm: 'ss -ltnp sport = :{port}',
  },
  bridgeModule: {
    is: 'cause',
    from,
    patterns: [/\[ERROR FileContent.{0,80}\]: \S*bridge-nf-call-ip6?tables/],
    cause: 'the br_netfilter kernel module is not loaded on {node}, or net.bridge.bridge-nf-call-iptables is not 1',
    remedy: 'Load the module and set the sysctl, also in /etc/modules-load.d and /etc/sysctl.d.',
    confirm: 'sysctl net.bridge.bridge-nf-call-iptables',
  },
  forwardingOff: {
    is: 'cause',
    from,
    patterns: [/\[ERROR FileContent.{0,80}\]: \S*(?:ip_forward|forwarding) /],
    cause: 'IP forwarding is off on {node}',
    remedy: 'Set net.ipv4.ip_forward to 1, also in /etc/sysctl.d.',
    confirm: 'sysctl net.ipv4.ip_forward',
  },
  missingTool: {
    is: 'cause',
    from,
    patterns: [/\[ERROR FileExisting-(?<program>[\w-]+)\]/],
    cause: '{node} lacks the program {program}, which kubeadm needs',
    remedy: 'Install it.',
  },
  preflightImage: {
    is: 'cause',
    from,
    patterns: [
      /(?:\[ERROR ImagePull\]: |^(?:error: )?)failed to pull image "?\[?(?<image>[\w./:@-]{1,300}\w)\]?"?:? ?(?:output: )?(?<message>.*)/,
    ],
    cause: 'kubeadm cannot pull the image {image}',
    remedy:
      'Check that the runtime can resolve and reach the registry, with a proxy in its systemd unit if needed, and that the tag exists there. Or pass --image-repository with a mirror.',
    confirm: 'crictl pull {image}',
  },
  severalRuntimes: {
    is: 'cause',
    from,
    patterns: [/[Ff]ound multiple CRI (?:endpoints|sockets)/],
    cause: '{node} has several container runtimes, so kubeadm cannot choose one',
    remedy: 'Pass --cri-socket with the socket of one of them.',
  },
  versionSkew: {
    is: 'cause',
    from,
    patterns: [
      /(?<message>(?:this version of kubeadm only supports|the kubelet version is higher than|[Kk]ubelet version "\S+" is lower than|Specified version to upgrade to).*)/,
      /(?<message>configmaps "kubelet-config(?:-[\d.]+)?" is forbidden)/,
    ],
    cause: "the version of kubeadm or the kubelet does not fit the cluster's version",
    remedy: 'Install the same minor version as the control plane has. Upgrade by one minor version at a time.',
    confirm: 'kubeadm version -o short; kubelet --version',
  },
  tokenInvalid: {
    is: 'cause',
    from,
    patterns: [
      /could not find a JWS signature|does not yet contain a JWS signature|token id "\w+" is invalid for this cluster|failed to verify JWS signature/,
    ],
    cause: 'the bootstrap token for the join has expired, or is wrong',
    remedy: `${newToken} If that token fails too, check that kube-controller-manager is running.`,
    confirm: 'kubeadm token list',
  },
  caHash: {
    is: 'cause',
    from,
    patterns: [/none of the public keys .{0,200} are pinned|public key \S+ not pinned|invalid discovery token CA certificate hash/],
    cause: "--discovery-token-ca-cert-hash is not the hash of this cluster's CA",
    remedy: newToken,
  },
  certificateKey: {
    is: 'cause',
    from,
    patterns: [
      /[Ss]ecret "kubeadm-certs" was not found|cipher: message authentication failed|failure loading (?:certificate|key) for (?:CA|service account)/,
    ],
    cause: "the new control plane node cannot get the cluster's CAs: the certificate key has expired, or is wrong or missing",
    remedy:
      'Run "kubeadm init phase upload-certs --upload-certs" on a control plane node, and join with --certificate-key within two hours.',
  },
  otherKubeconfig: {
    is: 'cause',
    from,
    patterns: [/a kubeconfig file "(?<file>[^"]{1,200})" exists (?:already )?but (?:has got the wrong|does not contain a trusted CA)/],
    cause: 'the file {file} is left from another cluster or another address of the API server',
    remedy: 'Move it and the other .conf files in its directory aside, and run kubeadm again, which creates new ones.',
  },
  discoveryForbidden: {
    is: 'cause',
    from,
    patterns: [/"cluster-info" is forbidden: User "system:anonymous"/],
    cause: 'the cluster does not let a joining node read the ConfigMap cluster-info, usually because "kubeadm init" has not finished',
    remedy: 'Run "kubeadm init phase bootstrap-token" on a control plane node, and join again. Or join with --discovery-file.',
    isLikely: true,
  },
  upgradeUnhealthy: {
    is: 'cause',
    from,
    patterns: [/\[ERROR (?:CreateJob|ControlPlaneNodesReady|MasterNodesReady)\]: (?<message>.*)/],
    cause: 'kubeadm does not upgrade, because a control plane node is not ready, or its test pod cannot run in time',
    remedy:
      'Repair the nodes that are not ready, and uncordon at least one that can pull the pause image. If pods start but only slowly, pass --ignore-preflight-errors=CreateJob.',
    confirm: 'kubectl get nodes',
  },
  corednsMigration: {
    is: 'cause',
    from,
    patterns: [/\[ERROR CoreDNS(?:UnsupportedPlugins|Migration)\]/],
    cause: 'kubeadm cannot convert the Corefile, because it does not know this version of CoreDNS or one of its plugins',
    remedy: 'Save the ConfigMap coredns, and pass the name of the check to --ignore-preflight-errors. Compare the Corefile afterward.',
  },
  kernelConfig: {
    is: 'cause',
    from,
    patterns: [/\[ERROR SystemVerification\]: failed to parse kernel config/],
    cause: "kubeadm cannot verify the kernel of {node}, because it finds no copy of the kernel's configuration, as happens in a container",
    remedy: "Copy the host's /boot/config file of the running kernel to the node, or pass --ignore-preflight-errors=SystemVerification.",
  },
  noEndpoint: {
    is: 'cause',
    from,
    patterns: [/doesn't have a stable controlPlaneEndpoint address/],
    cause: 'the cluster has no controlPlaneEndpoint, so it cannot get another control plane node',
    remedy: "Set controlPlaneEndpoint to a load balancer in the ConfigMap kubeadm-config, and add it to the API server's certificate.",
    confirm: 'kubectl get configmap kubeadm-config -n kube-system -o yaml',
  },
  staleEtcdMember: {
    is: 'cause',
    from,
    patterns: [
      /etcd cluster is not healthy: (?<message>.*)/,
      /(?<message>etcdserver: (?:unhealthy cluster|Peer URLs already exists|too many learner|re-configuration failed).*)/,
    ],
    cause: 'etcd has a member that is unreachable, or stale from a removed node, so kubeadm cannot add another',
    remedy: 'List the members with "etcdctl member list". Repair that member, or remove it if its node is gone. Allow ports 2379 and 2380.',
    blames: ['etcd'],
  },
  nodeNameTaken: {
    is: 'cause',
    from,
    patterns: [/a Node with name "(?<name>[\w.-]{1,253})" and status "Ready" already exists/],
    cause: 'the cluster already has a ready Node named {name}',
    remedy: 'Set a unique host name, or pass --node-name.',
    confirm: 'hostname',
  },
  swapWarning: {
    is: 'hint',
    from,
    patterns: [/\[WARNING Swap\]/],
    cause: 'swap is on at {node}, and the kubelet does not start with swap unless failSwapOn is false',
    remedy: 'Turn swap off with "swapoff -a", and also in /etc/fstab. To keep swap, set failSwapOn to false instead.',
    confirm: 'swapon --show',
  },
  offlineWarning: {
    is: 'hint',
    from,
    patterns: [/could not fetch a Kubernetes version from the internet/],
    cause: '{node} cannot reach the internet, so it may be unable to pull the images of the control plane',
    remedy: 'Configure a proxy or a registry mirror for the container runtime, also for its sandbox image.',
    confirm: 'kubeadm config images list; crictl images',
  },
  proxyWarning: {
    is: 'hint',
    from,
    patterns: [/\[WARNING HTTPProxy\]/],
    cause: 'connections to the API server go through an HTTP proxy',
    remedy: "Add the nodes' addresses and the pod and Service ranges to NO_PROXY.",
    confirm: 'env | grep -i no_proxy',
  },
  cgroupDriverWarning: {
    is: 'hint',
    from,
    patterns: [/\[WARNING IsDockerSystemdCheck\]/],
    cause: 'Docker Engine uses the cgroup driver cgroupfs, which may differ from that of the kubelet',
    remedy: 'Use systemd for both: set "exec-opts": ["native.cgroupdriver=systemd"] in /etc/docker/daemon.json, and restart Docker.',
    confirm: 'docker info | grep -i cgroup; grep cgroupDriver /var/lib/kubelet/config.yaml',
  },
} as const satisfies Record<string, Message>

/** A preflight check can quote the message of any other row, so the table lists this one after those. */
export const preflightMessages = {
  preflight: {
    is: 'exit',
    from,
    patterns: [/\[ERROR (?<check>[\w./-]{1,100})\]: (?<message>.*)/],
    cause: "kubeadm's preflight check {check} fails",
    remedy: 'Fix the problem, and run kubeadm again.',
  },
} as const satisfies Record<string, Message>

/** The timeouts with which kubeadm reports a failure that only another log explains. */
export const kubeadmEffects = {
  nodeNotAnnotated: {
    is: 'effect',
    from,
    patterns: [/[Ee]rror (?:uploading crisocket|writing Crisocket information)|error execution phase mark-control-plane/],
    cause: 'the kubelet has not registered the Node under the name that kubeadm expects',
    remedy:
      "The kubelet's journal has the reason. It may use another node name, or the certificates of an earlier cluster in /var/lib/kubelet/pki.",
    confirm: 'journalctl -u kubelet -n 100 --no-pager',
    blames: ['kubelet'],
  },
  discoveryTimeout: {
    is: 'effect',
    from,
    patterns: [/abort connecting to API servers|identity of the API Server: .{0,100}client rate limiter/],
    cause: 'the joining node gets no valid cluster-info in time: it cannot reach the API server, or its token has expired',
    remedy: `Open port 6443 of the control plane to this node. ${newToken} With --v=5, kubeadm logs the reason of each attempt.`,
  },
  upgradeRolledBack: {
    is: 'effect',
    from,
    patterns: [
      /couldn't upgrade control plane\. kubeadm has tried to recover|static Pod hash for component \S+ on Node \S+ did not change/,
    ],
    cause: 'a static pod has not restarted with its new manifest in time, so kubeadm has undone the upgrade',
    remedy:
      'Pull the images first with "kubeadm config images pull", and remove flags that the new version lacks from the ConfigMap kubeadm-config. Then upgrade again. The log of the exited container has the reason.',
    confirm: 'crictl ps -a',
    blames: ['kubelet', 'etcd', ...controlPlane],
  },
  newEtcdMemberDown: {
    is: 'effect',
    from,
    patterns: [/timeout waiting for etcd cluster to be available|can only promote a learner member which is in sync/],
    cause: 'the new etcd member does not start, or the other members cannot reach it',
    remedy:
      'Open ports 2379 and 2380 between the control plane nodes. If the node has several addresses, join with --apiserver-advertise-address. Remove the unstarted member from etcd before you join again.',
    confirm: 'crictl ps -a --name etcd',
    blames: ['etcd'],
  },
  kubeletNotHealthy: {
    is: 'effect',
    from,
    patterns: [/kubelet isn't running or healthy|kubelet is not healthy after|:10248(?:\/healthz|: )/],
    cause: 'the kubelet does not start, so kubeadm times out',
    remedy:
      'The kubelet\'s journal has the reason, so pass it to the doctor. The usual fixes are to turn swap off with "swapoff -a", and to use the cgroup driver systemd for both the kubelet and the container runtime.',
    confirm: 'journalctl -u kubelet -n 100 --no-pager',
    blames: ['kubelet'],
  },
  controlPlaneNotHealthy: {
    is: 'effect',
    from,
    patterns: [
      /phase wait-control-plane|couldn't initialize a Kubernetes cluster|(?:API server|kube-apiserver) is not healthy after|Initial timeout of \w+ passed/,
    ],
    cause: 'the control plane does not start or is not reachable, so kubeadm times out',
    remedy:
      "Pass the kubelet's journal and the log of each exited container to the doctor. If the containers keep restarting, set SystemdCgroup to true for containerd. If none exists, let the runtime pull its sandbox image. If all run, correct the advertise address or the control plane endpoint, which must lead to this node.",
    confirm: 'crictl ps -a; journalctl -u kubelet -n 100 --no-pager',
    blames: ['kubelet', 'etcd', ...controlPlane],
  },
} as const satisfies Record<string, Message>
