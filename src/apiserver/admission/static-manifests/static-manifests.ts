import type { KubeObject } from '../../../api/object.js'

/** Objects by the name of their resource, such as "validatingadmissionpolicies". */
export type ManifestObjects = ReadonlyMap<string, readonly KubeObject[]>

/**
 * The webhook configurations, policies and bindings that come from files instead of the API (KEP-5793). They apply from the first request,
 * cannot be deleted through the API, and can therefore protect the API's own admission configuration.
 */
export class StaticManifests {
  readonly #objects = new Map<string, readonly KubeObject[]>()
  readonly #listeners: (() => void)[] = []

  list<T extends KubeObject>(resource: string): readonly T[] {
    return (this.#objects.get(resource) ?? []) as readonly T[]
  }

  /** Replaces all objects of the resources in `objects`. */
  replace(objects: ManifestObjects): void {
    for (const [resource, list] of objects) this.#objects.set(resource, list)
    for (const listener of this.#listeners) listener()
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener)
  }
}
