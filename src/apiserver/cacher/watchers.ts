/** Dispatches events to the watchers of one resource. Watchers with the same filter and format share the encoded frames. */
import type { StatusError } from '../../api/status.js'
import { type CacheEvent, type Form, framesOf } from './events.js'
import type { Filter } from './filter.js'
import { GroupIndex } from './group-index.js'
import type { Watcher, WatcherOptions } from './watcher.js'

interface Group {
  readonly filter: Filter
  readonly form: Form
  readonly watchers: Set<Watcher>
}

export class Watchers {
  readonly #groups = new Map<string, Group>()
  readonly #index = new GroupIndex<Group>()
  readonly #places = new Map<Watcher, Group>()

  get count(): number {
    return this.#places.size
  }

  get shardedCount(): number {
    return [...this.#places.values()].filter(({ filter }) => filter.shard !== undefined).length
  }

  /** Adds a watcher for all future events. Returns a function that removes it. */
  add(watcher: Watcher, { filter, form }: Pick<WatcherOptions, 'filter' | 'form'>): () => void {
    const key = keyOf({ filter, form })
    let group = this.#groups.get(key)
    if (!group) {
      group = { filter, form, watchers: new Set() }
      this.#groups.set(key, group)
      this.#index.add(group)
    }
    group.watchers.add(watcher)
    this.#places.set(watcher, group)
    return () => void this.#remove(watcher)
  }

  #remove(watcher: Watcher): boolean {
    const group = this.#places.get(watcher)
    if (!group) return false
    this.#places.delete(watcher)
    group.watchers.delete(watcher)
    if (group.watchers.size === 0) {
      this.#groups.delete(keyOf(group))
      this.#index.delete(group)
    }
    return true
  }

  dispatch(events: readonly CacheEvent[]): void {
    const begun: Watcher[] = []
    for (const [{ filter, form: first, watchers }, candidates] of this.#candidatesOf(events)) {
      const frames: Uint8Array[] = []
      const matching: CacheEvent[] = []
      let form = first
      for (const event of candidates) {
        const frame = event.frameFor(filter, form)
        if (!frame) continue
        frames.push(frame)
        matching.push(event)
        form = form.later ?? form
      }
      if (frames.length === 0) continue
      if (first.later) begun.push(...watchers)
      const bytes = frames.length === 1 ? (frames[0] as Uint8Array) : Buffer.concat(frames)
      for (const watcher of watchers) {
        if (watcher.hasRoomFor(bytes)) watcher.write(bytes)
        else watcher.writeLazily(framesOf(matching, filter, first), sizeOf(matching))
      }
    }
    for (const event of events) event.dropFrames()
    this.#switchToLaterForm(begun)
  }

  /** Returns the events that may match each group's filter, in their order. */
  #candidatesOf(events: readonly CacheEvent[]): Map<Group, CacheEvent[]> {
    const byGroup = new Map<Group, CacheEvent[]>()
    for (const event of events) {
      this.#index.forEachCandidate(event.old, event.cell, (group) => {
        if (!event.key.startsWith(group.filter.prefix)) return
        const candidates = byGroup.get(group)
        if (candidates) candidates.push(event)
        else byGroup.set(group, [event])
      })
    }
    return byGroup
  }

  /** Sends a bookmark to each watcher that allows bookmarks. */
  bookmark(frame: (form: Form) => Uint8Array): void {
    const begun: Watcher[] = []
    for (const { form, watchers } of this.#groups.values()) {
      let bytes: Uint8Array | undefined
      for (const watcher of watchers) {
        if (!watcher.bookmarks) continue
        watcher.write((bytes ??= frame(form)))
        if (form.later) begun.push(watcher)
      }
    }
    this.#switchToLaterForm(begun)
  }

  /** Moves watchers that got their first event to the group of their `later` format. Call it after dispatch to avoid duplicate events. */
  #switchToLaterForm(watchers: readonly Watcher[]): void {
    for (const watcher of watchers) {
      const { filter, form } = this.#places.get(watcher) ?? {}
      if (filter && form?.later && this.#remove(watcher)) this.add(watcher, { filter, form: form.later })
    }
  }

  endAll(): void {
    for (const watcher of [...this.#places.keys()]) watcher.end()
  }

  failAll(error: StatusError): void {
    for (const watcher of [...this.#places.keys()]) watcher.fail(error)
  }
}

const sizeOf = (events: readonly CacheEvent[]): number => events.reduce((sum, { size }) => sum + size, 0)

const keyOf = ({ filter, form }: Pick<Group, 'filter' | 'form'>) => `${form.name}|${filter.text}`
