/** An immutable wrapper that caches values derived from a pod. An updated pod gets a new PodInfo. */
import { keyOf } from '../../api/object.js'
import type { Pod } from '../../api/types/core-v1.js'
import { type PodRequests, podRequests } from './requests.js'
import { type PodTerms, podTerms } from './pod-term.js'

export interface HostPort {
  /** "0.0.0.0" for every address. */
  readonly ip: string
  readonly protocol: string
  readonly port: number
}

const noPorts: readonly HostPort[] = []
const noLabels: Readonly<Record<string, string>> = {}

export class PodInfo {
  readonly key: string
  readonly uid: string
  readonly namespace: string
  readonly name: string
  readonly priority: number
  readonly labels: Readonly<Record<string, string>>
  #requests: PodRequests | undefined
  #terms: PodTerms | undefined
  #hostPorts: readonly HostPort[] | undefined

  constructor(readonly pod: Pod) {
    const { metadata, spec } = pod
    this.key = keyOf(pod)
    this.uid = metadata.uid ?? ''
    this.namespace = metadata.namespace ?? ''
    this.name = metadata.name ?? ''
    this.priority = spec?.priority ?? 0
    this.labels = metadata.labels ?? noLabels
  }

  get requests(): PodRequests {
    return (this.#requests ??= podRequests(this.pod))
  }

  get terms(): PodTerms {
    return (this.#terms ??= podTerms(this.pod.spec?.affinity, this))
  }

  get hostPorts(): readonly HostPort[] {
    return (this.#hostPorts ??= hostPortsOf(this.pod))
  }

  get isTerminating(): boolean {
    return this.pod.metadata.deletionTimestamp !== undefined
  }

  /** The pod's assigned node, or '' if it has none. */
  get nodeName(): string {
    return this.pod.spec?.nodeName ?? ''
  }

  get nominatedNodeName(): string {
    return this.pod.status?.nominatedNodeName ?? ''
  }

  get schedulerName(): string {
    return this.pod.spec?.schedulerName ?? 'default-scheduler'
  }
}

/** Returns the host ports of the containers and sidecars, which run for the pod's lifetime. */
function hostPortsOf({ spec }: Pod): readonly HostPort[] {
  let found: HostPort[] | undefined
  const sidecars = spec?.initContainers?.filter(({ restartPolicy }) => restartPolicy === 'Always') ?? []
  for (const { ports } of [...sidecars, ...(spec?.containers ?? [])]) {
    for (const { hostPort, hostIP, protocol } of ports ?? []) {
      if (!hostPort) continue
      found ??= []
      found.push({ ip: hostIP || '0.0.0.0', protocol: protocol ?? 'TCP', port: hostPort })
    }
  }
  return found ?? noPorts
}
