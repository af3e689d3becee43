/**
 * Creates, updates and deletes API objects. The steps are the same for every kind, and the kind's `Strategy` adds its own rules. Objects
 * here are always in the storage version, so callers convert them before and after.
 *
 * A write is always validated against the state that it replaces. It commits only if that state is still current, and after a conflict
 * admission and validation run again. A request is never retried once it may have changed the store.
 */
import type { GroupVersionKind, UnknownObject } from '../../api/object.js'
import { create } from './create.js'
import { type Deleted, deleteOrMark } from './delete.js'
import type { DeletionOptions } from './deletion.js'
import { readObject } from './persistence.js'
import { guaranteedUpdate } from './update.js'
import { admissionRequest, type ObjectStoreDeps, type Stored, type WriteRequest } from './write-context.js'
import { WriteQueues } from './write-queues.js'

export class ObjectStore {
  readonly #deps: ObjectStoreDeps

  constructor(deps: Omit<ObjectStoreDeps, 'queues'>) {
    this.#deps = { ...deps, queues: new WriteQueues(deps.clock) }
  }

  /** Reads an object from the watch cache, or from the store if it is not cached or `live` is set. */
  read(request: Parameters<typeof readObject>[0], live = false): Promise<UnknownObject | undefined> {
    return readObject(request, live)
  }

  /** Creates an object, which must be decoded, defaulted and in the storage version. This method modifies it. */
  create(request: WriteRequest, object: UnknownObject): Promise<Stored> {
    return create(this.#deps, request, object)
  }

  /**
   * Replaces an object with the result of `change`, and retries on conflicts. `change` can run several times. It must not modify its
   * argument, and must return a new object in the storage version.
   */
  update(request: WriteRequest, change: (old: UnknownObject) => UnknownObject | Promise<UnknownObject>): Promise<Stored> {
    return guaranteedUpdate(this.#deps, request, change).finally(() => this.#deps.queues.leave(request))
  }

  /** Deletes an object, or only marks it as terminating if it has a grace period or finalizers. */
  delete(request: WriteRequest, options: DeletionOptions): Promise<Deleted> {
    return deleteOrMark(this.#deps, request, options).finally(() => this.#deps.queues.leave(request))
  }

  /**
   * Runs mutating admission on the body of an action such as pods/binding. Returns a function that runs validating admission, to be called
   * after the body is validated and before the target object is read.
   */
  async admitAction(
    request: WriteRequest,
    body: UnknownObject,
    kind: GroupVersionKind,
    operation: 'CREATE' | 'CONNECT' = 'CREATE',
  ): Promise<() => Promise<void>> {
    const admission = { ...admissionRequest(request, operation, body, undefined), kind }
    await this.#deps.admission.mutate(admission)
    return () => this.#deps.admission.validate(admission)
  }
}
