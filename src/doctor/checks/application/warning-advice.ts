/** Gives the next step for a Warning event or a status that no check has explained, as far as its own message shows one. */
import type { Advice } from '../../findings/check.js'
import { failureKindOf } from '../../errors/kinds/classify.js'
import type { Subject } from '../../objects/subject.js'
import { probeRemedy } from '../../errors/probe-remedy.js'

/** Each pattern matches "REASON MESSAGE". */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /^FailedToRetrieveImagePullSecret /,
    "Create that Secret in the pod's namespace, or correct imagePullSecrets in the pod or in its ServiceAccount.",
  ],
  [
    /^NetworkNotReady |cni (?:config uninitialized|plugin not initialized)/,
    'Install a network plugin such as Cilium, Calico or Flannel, or check that its pod runs on the node.',
  ],
  [/^SandboxChanged |^FailedKillPod /, "The container runtime or the network plugin fails on the node. Read the kubelet's journal there."],
  [/^(?:FreeDiskSpaceFailed|ImageGCFailed|EvictionThresholdMet) /, 'Free the resource on the node, or give the node more of it.'],
  [/^(?:SystemOOM|OOMKilling) /, 'Set memory requests and limits that match the usage of the pods, or add memory to the node.'],
  [
    /^ContainerGCFailed .*larger than max/,
    'The node has too many exited containers for the kubelet to list. Remove them with the client of its container runtime.',
  ],
  [/^OOMKilled /, "Raise the container's resources.limits.memory, or reduce its memory use."],
  [
    /^CreateContainerConfigError /,
    "Check that the ConfigMaps, Secrets and keys in the pod's env and envFrom exist. The pod's events name the missing one.",
  ],
  [/^NodeNotReady /, 'Check that the host is running and can reach the API server. Then check its kubelet.'],
  [/^BackoffLimitExceeded /, "The Job's pods keep failing. Read the log of the last one."],
  [/^DeadlineExceeded /, 'Find out why the work is slow, or raise activeDeadlineSeconds.'],
  [/^MissingClusterDNS /, "Set clusterDNS in the kubelet's configuration to the IP address of the DNS Service."],
  [/^DNSConfigForming /, "Reduce the name servers in the node's resolv.conf to three, and shorten its search list."],
]

/** Returns the kind of probe in the message of an Unhealthy event, such as "Liveness", and its result. */
export function probeFailureIn(message: string): { readonly probe: string; readonly result: string } | undefined {
  const [, probe, result = ''] = /^(Liveness|Readiness|Startup) probe [\w ]+: ?(.*)/s.exec(message) ?? []
  return probe ? { probe, result } : undefined
}

export function warningAdvice(reason: string, message: string, { kind, namespace, name }: Subject): Advice | undefined {
  const { probe, result = '' } = probeFailureIn(message) ?? {}
  const remedy = (probe && probeRemedy(probe, result)) ?? remedies.find(([pattern]) => pattern.test(`${reason} ${message}`))?.[1]
  if (remedy) return { remedy }
  // The kubelet has several wordings for a failed probe.
  const text = probe ? `${probe} probe failed: ${result}` : message
  const known = failureKindOf(text, { writer: 'event', pod: kind === 'Pod' ? { namespace, name } : undefined })
  return known && { remedy: known.remedy, commands: known.commands }
}
