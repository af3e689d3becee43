/** Recognizes the program that wrote a log: by the path of its file, by the command that printed it, or by its lines. */
import { type Component, componentNamed } from '../../errors/components/component.js'
import type { Writer } from '../../errors/components/matches.js'

export interface Origin {
  readonly writer?: Writer
  /** The container, as "container main of Pod shop/web", if the path names one. */
  readonly container?: string
}

/** The kubelet's two layouts, /var/log/pods and /var/log/containers, which `kind export logs` copies. */
const containerLogs: readonly RegExp[] = [
  /(?:^|\/)(?<namespace>[a-z\d-]+)_(?<pod>[a-z\d.-]+)_[\da-f-]{32,36}\/(?<name>[a-z\d-]+)\/\d+\.log[^/]*$/,
  /(?:^|\/)(?<pod>[a-z\d.-]+)_(?<namespace>[a-z\d-]+)_(?<name>[a-z\d-]+)-[\da-f]{64}\.log$/,
]

export function originOfPath(path: string): Origin {
  const { namespace, pod, name } = containerLogs.map((layout) => layout.exec(path)?.groups).find(Boolean) ?? {}
  if (name) return { writer: componentNamed(name) ?? 'application', container: `container ${name} of Pod ${namespace}/${pod}` }
  return { writer: componentNamed(/([\w-]+)[^/]*$/.exec(path)?.[1] ?? '') }
}

/** Returns the component that the tag of a line in the journal stands for, such as "kubelet" or "microk8s.daemon-kubelet". */
export const componentOfTag = (tag: string): Component | undefined =>
  componentNamed(tag.replace(/^(?:microk8s\.daemon-|k8s\.)|-wrapper$|\.(?:service|daemon)$/g, ''))

/** Returns whether the tag is that of a distribution, which can run several components in one process. */
export const isDistributionService = (tag: string): boolean => /^(?:k3s|rke2|k0s|microk8s|hyperkube)/.test(tag)

const tools = 'kubectl|kubeadm|journalctl|systemctl|service|crictl|docker|nerdctl|tail|cat|less|grep'
const command = new RegExp(
  String.raw`^\s*(?:(?:\[?[\w.-]+@[^\n$#%]{1,100}|PS [^>]{1,100})?[$#%>❯➜] {0,2}(?=[a-z])|(?=(?:sudo |kubectl (?:-n|logs|get|describe)|journalctl -|systemctl status|kubeadm (?:init|join|upgrade)\b)))(?:sudo (?:-\w+ )?)?((?:${tools})\b.*)`,
)

/** Returns the command in a line with a shell's prompt, or undefined for any other line. */
export const commandIn = (line: string): string | undefined => command.exec(line.slice(0, 500))?.[1]

/** Returns the component whose output a command prints. */
export function componentOfCommand(text: string): Component | undefined {
  const [tool = '', ...words] = text.split(/[\s=/:]+/)
  if (tool === 'kubeadm') return tool
  return words.map((word) => componentNamed(word.replace(/\.(?:service|log)$/, ''))).find(Boolean)
}

/** The source files and the fixed words by which a line shows its writer. A name in a message proves nothing. */
const signatures: readonly (readonly [Component, RegExp])[] = [
  [
    'kubeadm',
    /^\s*\[(?:init|preflight|certs|kubeconfig|kubelet-(?:start|check)|(?:wait-)?control-plane(?:-check)?|api-check|etcd|discovery|upgrade[\w/]*|check-etcd|download-certs|apiclient)\] |error execution phase|\[(?:ERROR|WARNING) [\w./-]+\]:|To see the stack trace of this error/,
  ],
  [
    'kubelet',
    /\b(?:kubelet_\w+|kuberuntime_\w+|pod_workers|remote_(?:runtime|image)|eviction_manager|container_manager\w*|cni|docker_(?:service|sandbox)|cpu_manager)\.go:|\bkubelet\.go:\d{4}|bootstrap client certificate|\/pkg\/kubelet\/|[Ff]ailed to (?:run|parse|load|validate) [Kk]ubelet/,
  ],
  [
    'etcd',
    /"caller":"(?:etcdmain|etcdserver|embed|rafthttp|mvcc|wal|snap|osutil|v3rpc|backend)\/|\| (?:etcdmain|etcdserver|embed|rafthttp|mvcc|wal|raft|pkg\/\w+)[\w/]*: |^raft\d{4}\//,
  ],
  [
    'kube-apiserver',
    /\b(?:genericapiserver|storage_decorator|available_controller|cacher|instance)\.go:|Unable to authenticate the request|PostStartHook "|apiserver received an error|external host was not specified|Loaded \d+ \w+ admission controller/,
  ],
  [
    'kube-controller-manager',
    /\b(?:controllermanager|node_lifecycle_controller|range_allocator|garbagecollector)\.go:|(?:lock|lease)\W{1,2}kube-system\/kube-controller-manager/,
  ],
  [
    'kube-scheduler',
    /\bschedule_one\.go:|Starting Kubernetes Scheduler|(?:lock|lease)\W{1,2}kube-system\/kube-scheduler|User \\*"system:kube-scheduler/,
  ],
  ['kube-proxy', /\b(?:proxier|server_others|conntrack)\.go:|Error running ProxyServer|Using \w+ Proxier/],
  ['coredns', /^CoreDNS-\d|\[(?:INFO|WARNING|ERROR|FATAL)\] plugin\/|Corefile:\d+ - /],
  [
    'network',
    /\[(?:INFO|WARNING|ERROR|FATAL|PANIC)\]\[\d+\] |\bsubsys=[\w-]+|\bvxlan(?:_network)?\.go:|Failed to create SubnetManager|kube subnet manager|Error registering network/,
  ],
  ['containerd', /^containerd: |msg="(?:starting containerd|loading plugin)/],
]

export const componentOfLine = (line: string): Component | undefined => signatures.find(([, pattern]) => pattern.test(line))?.[0]
