/**
 * Tracks the pods that each selection matches, and updates them incrementally. Policies with the same selection share it. While a rule
 * needs them, the selected addresses and named ports are maintained as nftables sets.
 */
import type { IpFamily } from '../../api/ip.js'
import type { Labels } from '../../api/selectors/label.js'
import { assert } from '../../base/errors.js'
import type { Ruleset } from '../ruleset/ruleset.js'
import type { NamedPort } from './compile.js'
import type { PolicyPod } from './pod.js'
import { type Selection, selects } from './selection.js'

type Names = Partial<Record<IpFamily, string>>

export interface SelectionIndexOptions {
  readonly ruleset: Ruleset
  /** The IP families of this node's pods. */
  readonly families: readonly IpFamily[]
  /** Called when a pod enters or leaves a selection, or when a selected pod changes. */
  changed(choice: SelectedPods, key: string): void
}

export interface SelectedPods {
  readonly selection: Selection
  readonly members: ReadonlyMap<string, PolicyPod>
}

interface TrackedSelection extends SelectedPods {
  readonly members: Map<string, PolicyPod>
  readonly outputs: Map<string, Output>
  users: number
}

/** One set per IP family. It holds addresses, or addresses with a resolved named port. */
interface Output {
  readonly port: NamedPort | undefined
  readonly names: Names
  users: number
}

const addressType = { IPv4: 'ipv4_addr', IPv6: 'ipv6_addr' } as const
const endpointType = ' . inet_proto . inet_service'

export class SelectionIndex {
  readonly #options: SelectionIndexOptions
  readonly #pods = new Map<string, PolicyPod>()
  readonly #podsByNamespace = new Map<string, Map<string, PolicyPod>>()
  readonly #namespaces = new Map<string, Labels>()
  readonly #tracked = new Map<string, TrackedSelection>()
  readonly #trackedByNamespace = new Map<string, Set<TrackedSelection>>()
  /** The selections that span namespaces. */
  readonly #crossNamespace = new Set<TrackedSelection>()
  #made = 0
  readonly #labelsOf = (namespace: string) => this.#namespaces.get(namespace)

  constructor(options: SelectionIndexOptions) {
    this.#options = options
  }

  pod(key: string): PolicyPod | undefined {
    return this.#pods.get(key)
  }

  get podCount(): number {
    return this.#pods.size
  }

  setPod(pod: PolicyPod): void {
    this.#pods.set(pod.key, pod)
    let inNamespace = this.#podsByNamespace.get(pod.namespace)
    if (!inNamespace) this.#podsByNamespace.set(pod.namespace, (inNamespace = new Map()))
    inNamespace.set(pod.key, pod)
    for (const tracked of this.#trackedByNamespace.get(pod.namespace) ?? []) this.#evaluate(tracked, pod)
    for (const tracked of this.#crossNamespace) this.#evaluate(tracked, pod)
  }

  deletePod(key: string): void {
    const pod = this.#pods.get(key)
    if (!pod) return
    this.#pods.delete(key)
    const inNamespace = this.#podsByNamespace.get(pod.namespace)
    inNamespace?.delete(key)
    if (inNamespace?.size === 0) this.#podsByNamespace.delete(pod.namespace)
    for (const tracked of this.#trackedByNamespace.get(pod.namespace) ?? []) this.#move(tracked, key, undefined)
    for (const tracked of this.#crossNamespace) this.#move(tracked, key, undefined)
  }

  /** Pass undefined for a deleted namespace. */
  setNamespace(name: string, labels: Labels | undefined): void {
    if (labels) this.#namespaces.set(name, labels)
    else this.#namespaces.delete(name)
    const pods = this.#podsByNamespace.get(name)
    if (!pods) return
    for (const tracked of this.#crossNamespace) {
      if (tracked.selection.namespaces.empty) continue
      for (const pod of pods.values()) this.#evaluate(tracked, pod)
    }
  }

  /** Tracks a selection until `release` is called. */
  acquire(selection: Selection): SelectedPods {
    let tracked = this.#tracked.get(selection.key)
    if (!tracked) {
      tracked = { selection, members: new Map(), outputs: new Map(), users: 0 }
      this.#tracked.set(selection.key, tracked)
      this.#placeOf(selection).add(tracked)
      const pods = selection.namespace === undefined ? this.#pods : this.#podsByNamespace.get(selection.namespace)
      for (const pod of pods?.values() ?? []) if (selects(selection, pod, this.#labelsOf)) tracked.members.set(pod.key, pod)
    }
    tracked.users++
    return tracked
  }

  release(selection: Selection): void {
    const tracked = this.#known(selection)
    tracked.users--
    if (tracked.users > 0) return
    assert(tracked.outputs.size === 0, 'the sets of a selection must be released before the selection')
    this.#tracked.delete(selection.key)
    const place = this.#placeOf(selection)
    place.delete(tracked)
    if (selection.namespace !== undefined && place.size === 0) this.#trackedByNamespace.delete(selection.namespace)
  }

  /** Acquires a selection, and returns the sets of its addresses or of its endpoints for a named port. Undo it with `releaseSets`. */
  acquireSets(selection: Selection, port?: NamedPort): Names {
    const tracked = this.acquire(selection) as TrackedSelection
    const key = outputKey(port)
    let output = tracked.outputs.get(key)
    if (!output) {
      output = { port, names: {}, users: 0 }
      tracked.outputs.set(key, output)
      const id = ++this.#made
      for (const family of this.#options.families) {
        const name = `${port ? 'ports' : 'pods'}-${id}-${family === 'IPv4' ? '4' : '6'}`
        this.#options.ruleset.define({ name, type: port ? addressType[family] + endpointType : addressType[family] })
        output.names[family] = name
      }
      for (const pod of tracked.members.values()) this.#write('add', output, pod)
    }
    output.users++
    return output.names
  }

  releaseSets(selection: Selection, port?: NamedPort): void {
    const tracked = this.#known(selection)
    const key = outputKey(port)
    const output = tracked.outputs.get(key)
    assert(output, 'sets must be acquired before they are released')
    output.users--
    if (output.users === 0) {
      for (const name of Object.values(output.names)) this.#options.ruleset.drop(name)
      tracked.outputs.delete(key)
    }
    this.release(selection)
  }

  #evaluate(tracked: TrackedSelection, pod: PolicyPod): void {
    this.#move(tracked, pod.key, selects(tracked.selection, pod, this.#labelsOf) ? pod : undefined)
  }

  #move(tracked: TrackedSelection, key: string, now: PolicyPod | undefined): void {
    const was = tracked.members.get(key)
    if (was === now) return
    // Add before removing, so that the count of an unchanged address never drops to zero.
    for (const output of tracked.outputs.values()) {
      if (now) this.#write('add', output, now)
      if (was) this.#write('remove', output, was)
    }
    if (now) tracked.members.set(key, now)
    else tracked.members.delete(key)
    this.#options.changed(tracked, key)
  }

  #write(verb: 'add' | 'remove', { port, names }: Output, pod: PolicyPod): void {
    for (const { family, text } of pod.addresses) {
      const name = names[family]
      if (!name) continue
      if (!port) this.#options.ruleset[verb](name, text)
      else
        for (const own of pod.ports)
          if (own.name === port.name && own.protocol === port.protocol)
            this.#options.ruleset[verb](name, `${text} . ${own.protocol.toLowerCase()} . ${own.port}`)
    }
  }

  #placeOf({ namespace }: Selection): Set<TrackedSelection> {
    if (namespace === undefined) return this.#crossNamespace
    let place = this.#trackedByNamespace.get(namespace)
    if (!place) this.#trackedByNamespace.set(namespace, (place = new Set()))
    return place
  }

  #known(selection: Selection): TrackedSelection {
    const tracked = this.#tracked.get(selection.key)
    assert(tracked, 'a selection must be acquired before it is used')
    return tracked
  }
}

function outputKey(port: NamedPort | undefined): string {
  return port ? `${port.protocol} ${port.name}` : ''
}
