import type { GroupVersionResource, KubeObject, UnknownObject } from '../../api/object.js'
import type { FieldError } from '../../api/status.js'
import type { KindRules } from '../../api/validation/kind-rules.js'
import type { Clock } from '../../base/clock.js'
import type { Random } from '../../base/random.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { Steps } from '../../base/steps.js'

/**
 * A Strategy adds one kind's behavior to the generic steps of ObjectStore. Strategies are defined in registry/GROUP/KIND.ts, and every
 * member except `resource` is optional. By default, a change to the spec increments the generation, and a kind with a status subresource
 * accepts status changes only through that subresource.
 *
 * `object` is a private copy, which a method can modify. `old` is shared with the watch cache and must never be modified.
 */
export interface Strategy<T extends KubeObject = UnknownObject> {
  readonly resource: Pick<GroupVersionResource, 'group' | 'resource'>
  /**
   * Clears the fields that a client cannot set, and fills in the fields that the server sets. It runs after mutating admission and before
   * validation.
   */
  prepareForCreate?(object: T, context: StrategyContext): void
  /** Does the same as `prepareForCreate` for an update of the main resource or its scale. */
  prepareForUpdate?(object: T, old: T, context: StrategyContext): void
  /** Sets the defaults that depend on the clock. It runs before field tracking, so the writer owns them like any other default. */
  defaultTimes?(object: T, nowMs: number): void
  /** Holds the kind's validation rules. If they are set, they replace the generic validation against the schema. */
  readonly rules?: KindRules<T>
  /**
   * Returns the field errors that `rules` does not cover. `old` is undefined for a create. A validation that takes so long that a large
   * write must pause during it returns its steps instead.
   */
  validate?(object: T, old: T | undefined, context: StrategyContext): FieldError[] | Steps<FieldError[]>
  /** Prepares an update of the status subresource. The spec has already been restored from `old`. */
  prepareForStatusUpdate?(object: T, old: T, context: StrategyContext): void
  /** Returns the field errors of an update of the status subresource. */
  validateStatus?(object: T, old: T, context: StrategyContext): FieldError[]
  /** Returns warnings for the client. It runs only if the object is valid. */
  warnings?(object: T, old: T | undefined): string[]
  /**
   * Maps each selectable field, such as "spec.nodeName", to a function that returns its value, or '' if it is not set. metadata.name and
   * metadata.namespace do not need an entry.
   */
  selectableFields?: Readonly<Record<string, (object: T) => string>>
  /**
   * Returns the grace period of a deletion in seconds. With 0 or undefined, the object is deleted immediately. A kind without graceful
   * deletion omits this method.
   */
  gracePeriod?(object: T, requested: number | undefined): number | undefined
  /**
   * If true, a client can set the status of a new object, as a kubelet does when it registers its Node. Otherwise the status is cleared
   * before `prepareForCreate`.
   */
  readonly keepsStatusOnCreate?: boolean
  /** If true, a PUT can create the object (AllowCreateOnUpdate in Kubernetes). */
  readonly allowCreateOnUpdate?: boolean
  /** If true, a PUT can omit resourceVersion (AllowUnconditionalUpdate in Kubernetes). Defaults to true. */
  readonly allowUnconditionalUpdate?: boolean
  /**
   * Allocates resources for the object, such as a cluster IP, before validation. It can throw a StatusError.
   *
   * `undo` releases the allocations if the object is rejected or the write fails, but not if the outcome of the write is unknown. `done`
   * runs after a successful update and releases the allocations that only the old object used. In a dry run, this method can fill in the
   * object but must not store anything.
   */
  beforeWrite?(object: T, old: T | undefined, context: StrategyContext): Promise<Allocation | undefined>
  /**
   * If true, defaults are applied again just before the object is stored. This is for defaults that depend on fields that are filled in
   * later, such as a Job's labels, which come from its template. Kubernetes gets the same result by defaulting every object that it reads.
   * The second pass runs after validation.
   */
  readonly isDefaultedTwice?: boolean
  /** Releases the object's allocations after it has been removed from the store. */
  afterDelete?(object: T, context: StrategyContext): Promise<void>
  /** Returns the time to live of a new object, such as an Event, in seconds. With undefined, the object does not expire. */
  ttlSeconds?(object: T): number | undefined
  /**
   * Specifies when the server increments metadata.generation. With 'content', the default, it starts at 1 and increases when anything other
   * than metadata and status changes. 'changes' is the same, except that a new object has no generation. With 'none', the kind has no
   * generation. A function returns true if an update must increment it.
   */
  readonly generation?: 'content' | 'changes' | 'none' | ((object: T, old: T) => boolean)
  /** If false, setting deletionTimestamp does not increment the generation. This is for kinds with special deletion code in Kubernetes. */
  readonly countsDeletion?: boolean
  /** If true, the request that begins a deletion sets no finalizer for its propagation policy. */
  readonly ignoresFirstPolicy?: boolean
  /** Runs when deletionTimestamp is first set. For example, a Namespace sets its phase to Terminating. */
  prepareForDeletion?(object: T, context: StrategyContext): void
  /**
   * Sets the propagation policy for a deletion that does not specify one. Kinds that are older than the garbage collector orphan their
   * dependents. For all other kinds, dependents are deleted in the background.
   */
  readonly defaultDeletionPolicy?: 'Orphan'
  /** If false, objects of this kind cannot own other objects, so a deletion never waits for dependents. */
  readonly isOwner?: false
  /**
   * Lists the objects that cannot be deleted by name, with the reason for the error message. Deleting the collection still removes them.
   */
  readonly undeletable?: { readonly names: ReadonlySet<string>; readonly why: string }
  /** Holds the warning for a deletion that does not specify a propagation policy. */
  readonly deletionWarning?: string
  /** If true, the first deletion only sets deletionTimestamp, even if the object has no finalizers. */
  readonly isMarkedFirst?: true
  /** Returns true while something other than metadata.finalizers blocks the deletion, such as a Namespace's spec.finalizers. */
  holdsDeletion?(object: T): boolean
  /** Handles PUT and PATCH for subresources other than status whose body is the object itself, such as "approval" and "resize". */
  readonly subresources?: Readonly<Record<string, SubresourceStrategy<T>>>
  /**
   * Handles POST for subresources whose body is another kind, such as "binding". Each function modifies `object` according to `body`, or
   * throws a StatusError. The fields of its metadata and spec are shared with the stored object, so it may only replace those.
   */
  readonly actions?: Readonly<Record<string, (object: T, body: UnknownObject, context: StrategyContext) => void>>
  /** Sets the key prefix under /registry/, such as "services/specs". Defaults to the name of the resource. */
  readonly storagePrefix?: string
}

export interface SubresourceStrategy<T extends KubeObject> {
  /** Restores from `old` every field that this subresource cannot change. */
  prepareForUpdate(object: T, old: T, context: StrategyContext): void
  validate?(object: T, old: T, context: StrategyContext): FieldError[]
}

export interface StrategyContext {
  readonly clock: Clock
  readonly random: Random
  readonly user: UserInfo
  readonly dryRun: boolean
  /** Holds the name of the subresource, or '' for the main resource. */
  readonly subresource: string
  /** Adds a warning that the client receives even if the object is rejected. For other warnings, use `Strategy.warnings`. */
  readonly warn: (message: string) => void
}

/** The resources that `Strategy.beforeWrite` has allocated. */
export interface Allocation {
  undo(): Promise<void>
  done?(): Promise<void>
}
