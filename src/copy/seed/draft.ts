import { keyOf, type KubeObject, type UnknownObject } from '../../api/object.js'
import { timestamp } from '../../base/clock.js'
import type { MemoryBudget } from '../../base/input-budget.js'
import { inferred } from './inferred.js'

/** The memory for a changed object, which shares most of its parts with the original. */
const objectBytes = 2048

/** A Draft holds the objects of a seed while it is built. A step replaces an object and never changes it. Types look like `apps/v1/Deployment`. */
export class Draft {
  readonly takenAtMs: number
  readonly #memory: MemoryBudget
  readonly #types = new Map<string, Map<string, KubeObject>>()

  constructor(objects: readonly KubeObject[], takenAtMs: number, memory: MemoryBudget) {
    this.#memory = memory
    this.takenAtMs = takenAtMs
    for (const object of objects) this.put(object)
  }

  all(): UnknownObject[] {
    return [...this.#types.keys()].flatMap((type) => this.list<UnknownObject>(type))
  }

  list<T extends KubeObject>(type: string): T[] {
    return [...(this.#types.get(type)?.values() ?? [])] as T[]
  }

  get<T extends KubeObject>(type: string, key: string): T | undefined {
    return this.#types.get(type)?.get(key) as T | undefined
  }

  put<T extends KubeObject>(object: T): void {
    this.#memory.reserve(objectBytes)
    const objects = this.#types.get(typeOf(object)) ?? new Map<string, KubeObject>()
    this.#types.set(typeOf(object), objects.set(keyOf(object), object))
  }

  /** Adds the object as an inferred one, unless the draft has one of that name. */
  infer<T extends KubeObject>(object: T): void {
    if (this.get(typeOf(object), keyOf(object))) return
    const { creationTimestamp = timestamp(this.takenAtMs) } = object.metadata
    this.put(inferred({ ...object, metadata: { ...object.metadata, creationTimestamp } }))
  }
}

export function typeOf({ apiVersion, kind }: Pick<KubeObject, 'apiVersion' | 'kind'>): string {
  return `${apiVersion}/${kind}`
}
