/** Describes a write, and derives the views of it that strategies and admission plugins receive. */
import type { GroupVersionKind, UnknownObject } from '../../api/object.js'
import type { Clock } from '../../base/clock.js'
import type { Random } from '../../base/random.js'
import type { LeaseId } from '../../storage/store.js'
import type { AdmissionRequest } from '../admission/admission.js'
import type { Annotate } from '../audit/event.js'
import type { UserInfo } from '../authn/authenticator.js'
import type { Waits } from '../request-metrics.js'
import type { AdmissionChain } from './admission-chain.js'
import type { Pacer } from './pacer.js'
import type { ServedResource } from './resource.js'
import type { StrategyContext } from './strategy.js'
import type { WriteQueues } from './write-queues.js'

export interface ObjectStoreDeps {
  readonly clock: Clock
  readonly random: Random
  readonly admission: AdmissionChain
  readonly leaseFor: (ttlSeconds: number) => Promise<LeaseId>
  readonly queues: WriteQueues
  /** Is set for etcd, whose --max-request-bytes decides how large an object can be. */
  readonly storeLimitsSize?: boolean | undefined
  /** Returns whether that flag only makes room for JSON, in which case its default still applies. */
  readonly isRaisedForJson?: (() => Promise<boolean>) | undefined
}

export interface WriteRequest {
  readonly served: ServedResource
  readonly pacer: Pacer
  readonly namespace: string
  readonly name: string
  readonly subresource: string
  /** Is set if this object is one item of a deletecollection request. */
  readonly ofCollection?: true
  readonly user: UserInfo
  readonly dryRun: boolean
  readonly options: Readonly<Record<string, unknown>>
  /** Collects the response's warnings in order. */
  readonly warnings: string[]
  /** Is set for a patch. A different uid is then an invalid change instead of a failed precondition. */
  readonly isPatch?: true
  /** Is set for a server-side apply. */
  readonly isApply?: true
  /** Is set for an update with a resourceVersion. */
  readonly isConditional?: true
  /** Returns true once the client has disconnected or the request has timed out. */
  readonly isAbandoned: () => boolean
  /** Is set if the write results from an action that has already passed admission. */
  readonly isAdmitted?: true
  /** Adds an audit annotation. It is undefined if the request is not audited. */
  readonly annotate?: Annotate
  /** Collects the time that the request waits for webhooks. */
  readonly waits?: Waits
  readonly form?: AdmittedForm
}

/** The form of an object that admission sees if the subresource has its own kind, such as Scale. */
export interface AdmittedForm {
  readonly kind: GroupVersionKind
  /** Returns the new and the old object for mutating plugins, such as the Scale that the client sent and the current Scale. */
  sent(): Pick<AdmissionRequest, 'object' | 'oldObject'> | undefined
  /** Returns the form of an object, for validating plugins. */
  of(object: UnknownObject): UnknownObject
  /** Copies a plugin's changes from the form back to the object. */
  into(object: UnknownObject, form: UnknownObject): void
}

/** The result of a write, with the object in its storage version. */
export interface Stored {
  readonly object: UnknownObject
  readonly revision: number
  /** False when nothing was written because nothing changed. */
  readonly written: boolean
  /** True when the write created the object. */
  readonly created?: boolean
  /** The object as JSON, including its resourceVersion. */
  readonly bytes?: Uint8Array
}

export function strategyContext(deps: ObjectStoreDeps, { user, dryRun, subresource, warnings }: WriteRequest): StrategyContext {
  const { clock, random } = deps
  return { clock, random, user, dryRun, subresource, warn: (message) => void warnings.push(message) }
}

export function admissionRequest(
  request: WriteRequest,
  operation: AdmissionRequest['operation'],
  object: UnknownObject | undefined,
  oldObject: UnknownObject | undefined,
): AdmissionRequest {
  const { served, namespace, name, user, dryRun, options, subresource, annotate } = request
  const { group, version, resource, kind } = served.info
  return {
    operation,
    resource: { group, version, resource },
    kind: request.form?.kind ?? { group, version, kind },
    subresource,
    // Admission sees a Namespace as being in its own namespace.
    namespace: group === '' && resource === 'namespaces' ? name || (object?.metadata.name ?? '') : namespace,
    name: name || (object?.metadata.name ?? ''),
    ofCollection: request.ofCollection,
    isPatch: request.isPatch,
    user,
    dryRun,
    object,
    oldObject,
    options,
    warn: (message) => void request.warnings.push(message),
    annotate,
    waits: request.waits,
  }
}
