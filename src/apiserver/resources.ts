/** The set of served resources. Built-in resources are added at startup, and custom resources follow their CRDs. */
import type { ResourceInfo } from '../api/kinds.js'
import type { GroupVersionResource } from '../api/object.js'
import type { ServedResource } from './registry/resource.js'

const keyOf = ({ group, version, resource }: GroupVersionResource): string => `${group}/${version}/${resource}`

export class Resources {
  readonly #served = new Map<string, ServedResource>()
  #infos: readonly ResourceInfo[] | undefined
  readonly #listeners = new Set<() => void>()
  readonly #isServed: ((info: ResourceInfo) => boolean) | undefined

  /** `isServed` applies --runtime-config. Disabled resources stay available to the API server itself, which needs some of them. */
  constructor(isServed?: (info: ResourceInfo) => boolean) {
    this.#isServed = isServed
  }

  /** Returns true if --runtime-config hides the resource from clients. */
  isHidden(info: ResourceInfo): boolean {
    return this.#isServed !== undefined && info.typeId !== 'custom' && !this.#isServed(info)
  }

  /** Returns the resources that clients can see. */
  shown(): ServedResource[] {
    return [...this.#served.values()].filter(({ info }) => !this.isHidden(info))
  }

  get(group: string, version: string, resource: string): ServedResource | undefined {
    return this.#served.get(`${group}/${version}/${resource}`)
  }

  find({ group, version, resource }: GroupVersionResource): ServedResource | undefined {
    return this.get(group, version, resource)
  }

  add(served: ServedResource): void {
    this.replace([], [served])
  }

  /** Removes and adds resources as one change, so that listeners never take an updated resource for a deleted one. */
  replace(removed: readonly ServedResource[], added: readonly ServedResource[]): void {
    for (const { info } of removed) this.#served.delete(keyOf(info))
    for (const served of added) this.#served.set(keyOf(served.info), served)
    this.#changed()
  }

  all(): Iterable<ServedResource> {
    return this.#served.values()
  }

  /** Returns the resources for discovery. The array keeps its identity until a resource changes. */
  infos(): readonly ResourceInfo[] {
    this.#infos ??= this.shown().map(({ info }) => info)
    return this.#infos
  }

  onChange(fn: () => void): void {
    this.#listeners.add(fn)
  }

  #changed(): void {
    this.#infos = undefined
    for (const listener of this.#listeners) listener()
  }
}
