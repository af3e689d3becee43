import type { Pod } from '../../api/types/core-v1.js'
import { qosClassOf } from '../../api/pods/qos.js'
import { burstableShares, cpuShares, type LimitOptions, type Limits, podLimits, widest } from './limits.js'
import { type CgroupDriver, cgroupName, podParts, type QosClass, qosParts } from './names.js'

/**
 * Manages the kubepods cgroup, the QoS cgroups and one cgroup per pod. The runtime creates a pod's cgroup before its sandbox, and removes
 * it after the pod's last process has exited.
 */
export interface CgroupFiles {
  create(path: string, limits?: Limits): Promise<void>
  limit(path: string, limits: Limits): Promise<void>
  remove(path: string): Promise<void>
  children(path: string): Promise<string[]>
}

/** Measures the duration of a cgroup operation. */
export type GroupTimer = <T>(operation: 'create' | 'update' | 'destroy', change: Promise<T>) => Promise<T>

export function timedFiles(files: CgroupFiles, timed: GroupTimer): CgroupFiles {
  return {
    create: (path, limits) => timed('create', files.create(path, limits)),
    limit: (path, limits) => timed('update', files.limit(path, limits)),
    remove: (path) => timed('destroy', files.remove(path)),
    children: (path) => files.children(path),
  }
}

export interface PodCgroupsOptions extends LimitOptions {
  readonly files: CgroupFiles
  readonly driver: CgroupDriver
  /** The cgroupRoot setting. */
  readonly root: string
  /** The limits for all pods together, which are the capacity minus the reservations. */
  readonly node: { readonly cpuMilli: number; readonly memoryBytes: number; readonly processes?: number }
}

export class PodCgroups {
  readonly #options: PodCgroupsOptions
  readonly #pods = new Map<string, Pod>()
  /** The classes of the cgroups that existed at startup. An earlier release may have chosen another class, and a running pod cannot move. */
  readonly #inherited = new Map<string, QosClass>()
  #burstable = 0

  constructor(options: PodCgroupsOptions) {
    this.#options = options
  }

  /** Creates the kubepods and QoS cgroups. */
  async start(): Promise<void> {
    const { files, node } = this.#options
    const { cpuMilli, memoryBytes, processes = -1 } = node
    await files.create(this.#path(['kubepods']), { cpuShares: cpuShares(cpuMilli), memoryBytes, processes })
    await files.create(this.#path(qosParts('BestEffort')), { cpuShares: 2 })
    await files.create(this.#path(qosParts('Burstable')), { cpuShares: 2 })
    for await (const { uid, qos } of this.#existing()) this.#inherited.set(uid, qos)
  }

  /** Returns the paths of the kubepods and QoS cgroups. */
  above(): string[] {
    return [['kubepods'], qosParts('Burstable'), qosParts('BestEffort')].map((parts) => this.#path(parts))
  }

  /** Returns the sandbox's cgroup_parent for the CRI. */
  parent(pod: Pod): string {
    return this.#name(this.#partsOf(pod)).parent
  }

  path(pod: Pod): string {
    return this.#path(this.#partsOf(pod))
  }

  /** Creates the pod's cgroup, or updates its limits for an in-place resize (KEP-1287). */
  async ensure(pod: Pod): Promise<string> {
    this.#pods.set(pod.metadata.uid ?? '', pod)
    await this.#shareBurstable()
    await this.#options.files.create(this.path(pod), podLimits(pod, this.#options))
    return this.parent(pod)
  }

  /** Raises the pod's limits to cover both specs during a resize, because a container's limits cannot exceed its parent's. */
  async widen(before: Pod, after: Pod): Promise<void> {
    await this.#options.files.limit(this.path(after), widest(podLimits(before, this.#options), podLimits(after, this.#options)))
  }

  /** Sets the running pods, so that the QoS shares also count pods started before a kubelet restart. */
  async follow(pods: Iterable<Pod>): Promise<void> {
    this.#pods.clear()
    for (const pod of pods) this.#pods.set(pod.metadata.uid ?? '', pod)
    await this.#shareBurstable()
  }

  async remove(uid: string): Promise<void> {
    this.#pods.delete(uid)
    for (const qos of ['Guaranteed', 'Burstable', 'BestEffort'] as const) await this.#options.files.remove(this.#path(podParts(uid, qos)))
    this.#inherited.delete(uid)
    await this.#shareBurstable()
  }

  /** Removes orphaned pod cgroups, whose UIDs are not in `uids`. */
  async sweep(uids: ReadonlySet<string>): Promise<void> {
    for await (const { uid, qos } of this.#existing()) {
      if (uids.has(uid)) continue
      await this.#options.files.remove(this.#path(podParts(uid, qos))).catch(() => undefined)
      this.#inherited.delete(uid)
    }
  }

  #partsOf(pod: Pod): string[] {
    const { uid = '' } = pod.metadata
    return podParts(uid, this.#inherited.get(uid) ?? qosClassOf(pod))
  }

  async *#existing(): AsyncIterable<{ uid: string; qos: QosClass }> {
    for (const qos of ['Guaranteed', 'Burstable', 'BestEffort'] as const) {
      for (const name of await this.#options.files.children(this.#path(qosParts(qos)))) {
        const uid = this.#uidOf(name)
        if (uid !== undefined) yield { uid, qos }
      }
    }
  }

  async #shareBurstable(): Promise<void> {
    const shares = burstableShares(this.#pods.values())
    if (shares === this.#burstable) return
    this.#burstable = shares
    await this.#options.files.limit(this.#path(qosParts('Burstable')), { cpuShares: shares })
  }

  #uidOf(name: string): string | undefined {
    const found = this.#options.driver === 'cgroupfs' ? /^pod(.+)$/.exec(name) : /-pod([^-]+)\.slice$/.exec(name)
    return found?.[1]?.replaceAll('_', '-')
  }

  #name(parts: readonly string[]) {
    return cgroupName(this.#options.driver, this.#options.root, parts)
  }

  #path(parts: readonly string[]): string {
    return this.#name(parts).path
  }
}

export type { QosClass }
