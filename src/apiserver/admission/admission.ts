import type { GroupVersionKind, GroupVersionResource, UnknownObject } from '../../api/object.js'
import type { Annotate } from '../audit/event.js'
import type { UserInfo } from '../authn/authenticator.js'

export type Operation = 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT'

/** One write on its way to the store. `object` is the caller's own copy and may be changed by `mutate`. */
export interface AdmissionRequest {
  readonly operation: Operation
  readonly resource: GroupVersionResource
  readonly subresource: string
  readonly kind: GroupVersionKind
  readonly namespace: string
  readonly name: string
  /** The request named a collection, and this object is one of it. */
  readonly ofCollection?: true
  /** What is written was never read: it lacks what the server sets. */
  readonly isWrittenAnew?: true
  /** The change came as a patch, for which rights have a verb of its own. */
  readonly isPatch?: true
  readonly user: UserInfo
  readonly dryRun: boolean
  /** The new object; undefined on DELETE. */
  object: UnknownObject | undefined
  /** The stored object; undefined on CREATE. */
  readonly oldObject: UnknownObject | undefined
  /** The request's options object (CreateOptions, DeleteOptions ...). */
  readonly options: Readonly<Record<string, unknown>>
  /** Adds a Warning header to the response. */
  warn(message: string): void
  /** Adds a note to the request's audit event ("PLUGIN/what"); absent when none is kept. */
  readonly annotate?: Annotate
}

/** The state that the mutating plugins share during one request. */
export interface Reinvocation {
  round: 0 | 1
  /** Set when a policy or webhook changes the object. All mutating plugins then run a second round. */
  isNeeded: boolean
  /** The object as each policy or webhook with `reinvocationPolicy: IfNeeded` left it in the first round. */
  outputs?: Map<string, UnknownObject | undefined>
}

/** A plugin of the admission chain: all `mutate` run first, then validation of the object, then all `validate`. Refusals are StatusErrors. */
export interface AdmissionPlugin {
  /** Upstream's name, as in --enable-admission-plugins. */
  readonly name: string
  /** Asked once for each resource and operation and remembered. */
  handles(operation: Operation, resource: GroupVersionResource, subresource: string): boolean
  /** Runs a second time if a mutating policy or webhook changed the object, so it must be idempotent. */
  mutate?(request: AdmissionRequest, reinvocation: Reinvocation): void | Promise<void>
  validate?(request: AdmissionRequest): void | Promise<void>
}
