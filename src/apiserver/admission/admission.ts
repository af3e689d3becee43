/**
 * Defines the interface for admission control. For each write, the API server runs every plugin's `mutate`, validates the object, and then
 * runs every plugin's `validate`. The write reaches the store only if all of these steps succeed.
 */
import type { GroupVersionKind, GroupVersionResource, UnknownObject } from '../../api/object.js'
import type { Annotate } from '../audit/event.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { Waits } from '../request-metrics.js'

export type Operation = 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT'

/** Describes one request under admission. `object` is a private copy, which `mutate` can modify. */
export interface AdmissionRequest {
  readonly operation: Operation
  readonly resource: GroupVersionResource
  readonly subresource: string
  readonly kind: GroupVersionKind
  readonly namespace: string
  readonly name: string
  /** Is set if the request deletes a collection and this object is one of its items. */
  readonly ofCollection?: true
  /**
   * Is set if an update's uid, creationTimestamp or resourceVersion differs from the stored one, as in an object that was not read first.
   */
  readonly hasDifferentSystemFields?: true
  /** Is set if the request is a patch, which is authorized with the verb "patch" instead of "update". */
  readonly isPatch?: true
  readonly user: UserInfo
  readonly dryRun: boolean
  /** Holds the new object. It is undefined for DELETE. */
  object: UnknownObject | undefined
  /** Holds the stored object. It is undefined for CREATE. */
  readonly oldObject: UnknownObject | undefined
  /** Holds the request's options, such as CreateOptions or DeleteOptions. */
  readonly options: Readonly<Record<string, unknown>>
  /** Adds a Warning header to the response. */
  warn(message: string): void
  /** Adds an annotation, with a key of the form "PLUGIN/name", to the audit event. It is undefined if the request is not audited. */
  readonly annotate?: Annotate
  /** Collects the time that the request waits for webhooks. */
  readonly waits?: Waits
}

/** The state that the mutating plugins share during one request. */
export interface Reinvocation {
  round: 0 | 1
  /** Set when a policy or webhook changes the object. All mutating plugins then run a second round. */
  isNeeded: boolean
  /** The object as each policy or webhook with `reinvocationPolicy: IfNeeded` left it in the first round. */
  outputs?: Map<string, UnknownObject | undefined>
}

/** An AdmissionPlugin modifies or validates requests. It rejects a request by throwing a StatusError. */
export interface AdmissionPlugin {
  /** Holds the plugin's name in Kubernetes, as used in --enable-admission-plugins. */
  readonly name: string
  /** Returns true if the plugin applies. The result is cached, so it must depend only on the arguments. */
  handles(operation: Operation, resource: GroupVersionResource, subresource: string): boolean
  /** Modifies `request.object`. It runs a second time if a mutating policy or webhook changed the object, so it must be idempotent. */
  mutate?(request: AdmissionRequest, reinvocation: Reinvocation): void | Promise<void>
  /** Checks the request after all mutations. It must not modify the object. */
  validate?(request: AdmissionRequest): void | Promise<void>
}
