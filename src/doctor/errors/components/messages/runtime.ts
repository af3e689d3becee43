/** The messages of containerd, CRI-O, Docker Engine and runc, and of the kubelet and kubeadm about them. */
import { runtimes } from '../component.js'
import type { Message } from '../message.js'

const from = ['kubelet', 'kubeadm', ...runtimes] as const
const useSystemd = 'Use systemd for both: set cgroupDriver to systemd for the kubelet, and'

export const runtimeMessages = {
  criPluginFailed: {
    is: 'cause',
    from: ['containerd'],
    patterns: [
      /failed to load plugin.{0,40}cri.{0,40}error="(?<message>.*?)"(?: \w+=.*|"\}.*)?$/,
      /failed to load plugin" error="(?<message>.*?)" id=\S*cri/,
    ],
    cause: '{who} has not loaded its CRI plugin',
    remedy: "Correct the plugin's settings in {containerdConfig}, and restart containerd and the kubelet.",
    confirm: 'ctr plugins ls',
    lasts: true,
  },
  criMissing: {
    is: 'cause',
    from,
    patterns: [/unknown service runtime\.(?<version>v1\w*)\.(?:Runtime|Image)Service/, /CRI v1 (?:runtime|image) API is not implemented/],
    cause:
      'the container runtime does not serve the CRI {version|v1} that {who} needs: its CRI plugin is disabled, or its version does not fit',
    remedy:
      'Remove "cri" from disabled_plugins in {containerdConfig}, and restart containerd. Kubernetes 1.26 and later also need containerd 1.6 or later.',
    confirm: 'grep disabled_plugins /etc/containerd/config.toml; containerd --version',
  },
  runtimeConfig: {
    is: 'cause',
    from: runtimes,
    patterns: [
      /failed to load TOML(?: from)?:? (?<file>\/[\w./-]+): (?<message>.*)/,
      /(?:configure the Docker daemon with file|unable to decode configuration) (?<file>\/[\w./-]+): (?<message>.*)/,
      /(?<message>(?:failed to unmarshal TOML|invalid (?:disabled )?plugin (?:key )?URI|toml: ).*)/,
    ],
    cause: '{who} rejects its configuration {file|file}',
    remedy: 'Correct the file, and restart the runtime.',
    confirm: 'cat -n {file}',
  },
  runtimeStateDamaged: {
    is: 'cause',
    from: runtimes,
    patterns: [
      /failed to recover state: (?<message>.*)/,
      /(?<message>invalid freelist page|freepages: failed to get all reachable pages|page \d+ already freed)/,
    ],
    cause: 'the stored state of {who} is damaged',
    remedy: 'Drain the node. Then stop the runtime, move its state directory aside, and start it. It pulls its images again.',
    isCommon: true,
  },
  cgroupDrivers: {
    is: 'cause',
    from,
    patterns: [/kubelet cgroup driver: "(?<ours>\S*)" is different from docker cgroup driver: "(?<theirs>\w+)"/],
    cause: 'the cgroup drivers on {node} differ: the kubelet uses {ours}, but Docker Engine uses {theirs}',
    remedy: `${useSystemd} "exec-opts": ["native.cgroupdriver=systemd"] in /etc/docker/daemon.json. Restart both.`,
    confirm: 'docker info | grep -i cgroup; grep cgroupDriver /var/lib/kubelet/config.yaml',
  },
  cgroupPath: {
    is: 'cause',
    from,
    patterns: [
      /expected cgroupsPath to be of format "slice:prefix:name"|systemd cgroup should be a valid slice|configured with systemd cgroup manager|did not receive slice as parent|cgroupfs manager conmon/,
    ],
    cause: 'the cgroup drivers of the kubelet and the container runtime on {node} differ',
    remedy: `${useSystemd} SystemdCgroup to true in the runc options of containerd.`,
    confirm: 'grep cgroupDriver /var/lib/kubelet/config.yaml; containerd config dump | grep SystemdCgroup',
  },
  dockerVersion: {
    is: 'cause',
    from,
    patterns: [/(?<message>client version [\d.]+ is too (?:old|new).*|docker API version is older than.*)/],
    cause: 'the version of Docker Engine does not fit the kubelet or cri-dockerd',
    remedy: 'Install versions that support each other.',
    confirm: 'docker version',
  },
  snapshotter: {
    is: 'cause',
    from,
    patterns: [
      /(?<message>error initializing graphdriver.*|"overlayfs" snapshotter cannot be enabled.*|fstype: overlay.{0,600}invalid argument|does not support d_type.*)/,
    ],
    cause: "the container runtime's storage driver does not work on the file system of its data directory",
    remedy: 'Put that directory on ext4, or on XFS with ftype=1, or choose a driver that supports the file system.',
    confirm: 'findmnt -T /var/lib/containerd; findmnt -T /var/lib/docker',
  },
  sandboxImage: {
    is: 'cause',
    from,
    patterns: [
      /failed to get sandbox image "(?<image>[^"]{1,200})"(?:: (?<message>.*))?/,
      /(?:failed pulling image|(?:unable|failed) to pull sandbox image|initializing source) "?(?:docker:\/\/)?(?<image>[^"\s]{0,200}pause[^"\s]{0,60}?)"?: (?<message>.*)/,
    ],
    cause: 'no pod can start on {node}, because the runtime cannot pull the sandbox image {image}',
    remedy:
      'Let the runtime reach that registry, with a proxy in its systemd unit if needed, or set its sandbox image to a copy in a registry that the node can reach.',
    confirm: 'crictl pull {image}',
  },
  imagePull: {
    is: 'effect',
    from: ['kubelet', ...runtimes],
    patterns: [
      /[Ff]ailed to pull (?:and unpack )?image "?(?<image>[\w./:@-]{1,300}\w)[":]* ?(?<message>.*)/,
      /PullImage "(?<image>[\w./:@-]{1,300})"(?: from image service)? failed[":]* ?(?<message>.*)/,
      /Back-off pulling image "(?<image>[\w./:@-]{1,300})"/,
    ],
    cause: '{node} cannot pull the image {image}',
    remedy: "Check the image's name, and that the runtime can reach and trust its registry. It may need a proxy, a mirror or credentials.",
    confirm: 'crictl pull {image}',
    isWrapper: true,
  },
  runtimeHandler: {
    is: 'cause',
    from,
    patterns: [/(?:no runtime for|RuntimeHandler) "(?<handler>[^"]{1,100})" (?:is configured|not supported)/],
    cause: "the node's container runtime has no handler {handler}",
    remedy: "Install the handler on that node, or correct the pod's runtimeClassName.",
  },
  runtimeBinary: {
    is: 'cause',
    from,
    patterns: [
      /runtime "[\w.-]{1,100}" binary not installed "(?<program>[\w./-]{1,200})"/,
      /exec: "(?<program>runc|crun|conmon|[\w-]{1,40}-runtime)": executable file not found/,
      /(?:fork\/exec|invalid runtime_path.{0,60}stat) (?<program>\/[\w./-]{0,200}(?:runc|crun|-runtime)): no such file/,
    ],
    cause: 'the container runtime on {node} is configured to run {program}, which is not installed',
    remedy: "Install it on the node, or correct its path or the default runtime in the runtime's configuration. Then restart the runtime.",
  },
  imageStoreDamaged: {
    is: 'cause',
    from,
    patterns: [
      /(?<message>failed to get reader from content store: content digest \S+ not found|failed to stat parent: stat \S+: no such file)/,
    ],
    cause:
      "the runtime's image store on {node} lacks a layer that it still lists, as happens if its files are deleted or its disk was full",
    remedy:
      'Remove the image with "crictl rmi", and pull it again. If many images are affected, drain the node, stop the runtime, move its whole data directory aside, and start it.',
    isLikely: true,
  },
  nameReserved: {
    is: 'warning',
    from,
    patterns: [/failed to reserve (?:sandbox|container) name|error reserving (?:pod|ctr) name/],
    cause:
      'the container runtime on {node} is still busy with an earlier request that has timed out, usually because its disk is overloaded',
    remedy: 'Use a faster disk, or start fewer pods at a time. If one pod stays stuck, delete that pod, or restart the runtime.',
    confirm: 'vmstat 1 5',
    isLikely: true,
  },
  appArmorParser: {
    is: 'cause',
    from,
    patterns: [/apparmor_parser.{0,60}(?:executable file not found|no such file)/],
    cause: 'the container runtime on {node} cannot create containers, because apparmor_parser is not installed',
    remedy: "Install AppArmor's tools, and restart the runtime.",
    confirm: 'command -v apparmor_parser',
  },
  runtimeEndpointMissing: {
    is: 'cause',
    from: ['kubelet'],
    patterns: [
      /container runtime endpoint address was not specified|containerRuntimeEndpoint was not specified|[Uu]sing dockershim is not supported/,
    ],
    cause: '{who} has no CRI endpoint, which it needs since Kubernetes 1.24 removed dockershim',
    remedy: 'Install containerd, CRI-O or cri-dockerd, and set --container-runtime-endpoint to its socket.',
    confirm: 'cat /var/lib/kubelet/kubeadm-flags.env',
  },
  runtimeDown: {
    is: 'cause',
    from: ['kubelet', 'kubeadm', 'docker'],
    patterns: [
      /dial unix:? (?<socket>\/[\w./-]{0,200}(?:containerd|crio|docker|dockerd|dockershim)\.sock): (?:connect: )?(?<message>no such file or directory|connection refused|permission denied|timeout)/,
      /Cannot connect to the Docker daemon(?: at unix:\/\/(?<socket>\/[\w./-]{0,200}sock))?/i,
      /(?<!skipping pod synchronization - \[)container runtime is (?:down|not running)|RuntimeReady=false|docker service is not active/,
    ],
    cause: 'the container runtime is down: {who} cannot reach it at {socket|its socket}',
    remedy: "Start the runtime, and read its journal if it fails. If it runs, correct the kubelet's runtime endpoint.",
    confirm: 'systemctl --no-pager status containerd crio docker cri-docker',
    blames: runtimes,
  },
  runtimeSlow: {
    is: 'effect',
    from: ['kubelet'],
    // A new kubelet also reports this until its first listing, with "has yet to be successful".
    patterns: [/PLEG is not healthy(?!: pleg has yet)/],
    cause: 'the container runtime on {node} is responding too slowly (PLEG is not healthy)',
    remedy: 'Check the host for an overloaded disk or CPU, and for hung containers. Then restart the runtime.',
    confirm: 'time crictl ps',
    blames: runtimes,
  },
  containerStart: {
    is: 'effect',
    from,
    patterns: [/OCI runtime create failed: (?<message>.*)/],
    cause: 'the container runtime on {node} cannot create containers',
    remedy: 'Fix the error that runc reports. If it affects all containers, check that runc and libseccomp fit the runtime and the kernel.',
    confirm: 'runc --version',
    isWrapper: true,
  },
} as const satisfies Record<string, Message>
