/** Finds the object of events that were pasted without it, from their sources and messages. */
import type { EventRow } from './text/event-row.js'

export interface EventSubject {
  readonly kind: string | undefined
  readonly name?: string | undefined
  readonly namespace?: string | undefined
}

/** Each pattern matches "SOURCE REASON". The first match counts. */
const kinds: readonly (readonly [kind: string, RegExp])[] = [
  ['Node', / (?:Node(?:Has|Allocatable|Ready|NotSchedulable)\w*|Starting|RegisteredNode|Rebooted|EvictionThresholdMet|SystemOOM)$/],
  ['Node', / (?:ImageGCFailed|ContainerGCFailed|FreeDiskSpaceFailed|InvalidDiskCapacity)$/],
  ['PersistentVolumeClaim', / (?:Provisioning\w*|ExternalProvisioning|FailedBinding|WaitForFirstConsumer)$/],
  ['Pod', /^(?:kubelet|attachdetach-controller|\S*scheduler) | (?:FailedScheduling|FailedMount|FailedCreatePodSandBox|BackOff|Unhealthy)$/],
  ['ReplicaSet', /^replicaset-controller /],
  ['Deployment', /^deployment-controller /],
  ['StatefulSet', /^statefulset(?:-controller)? /],
  ['DaemonSet', /^daemon-?set(?:-controller)? /],
  ['Job', /^job-controller /],
  ['CronJob', /^cronjob-controller /],
  ['HorizontalPodAutoscaler', /^horizontal-pod-autoscaler /],
  ['Service', /^service-controller /],
]

const name = String.raw`[a-z\d][a-z\d.-]{0,252}`
/** The messages of the scheduler and the kubelet that name their own pod, or only its namespace. */
const podNames: readonly RegExp[] = [
  String.raw`^Successfully assigned (?:(?<namespace>${name})/)?(?<name>${name}) to `,
  String.raw`[ "](?<name>${name})_(?<namespace>${name})\([\da-f-]{32,36}\)`,
  String.raw`couldn't find key \S+ in (?:Secret|ConfigMap) (?<namespace>${name})/`,
].map((pattern) => new RegExp(pattern))

export function subjectOfEvents(events: readonly EventRow[]): EventSubject {
  const shows = (pattern: RegExp): boolean => events.some(({ component = '', reason }) => pattern.test(`${component} ${reason}`))
  const [kind] = kinds.find(([, pattern]) => shows(pattern)) ?? []
  if (kind !== 'Pod') return { kind }
  const found = podNames.flatMap((pattern) => events.map(({ message }) => pattern.exec(message)?.groups ?? {}))
  return { kind, name: found.find((each) => each.name)?.name, namespace: found.find((each) => each.namespace)?.namespace }
}
