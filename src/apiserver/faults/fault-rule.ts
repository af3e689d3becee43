/** The FaultRule resource. docs/guides/api-faults.md describes it for users. */
import type { TypedResource } from '../../api/object.js'
import type { UserInfo } from '../../api/types/authentication-v1.js'
import type { ObjectMeta } from '../../api/types/meta-v1.js'

const writeVerbs = ['create', 'update', 'patch', 'delete', 'deletecollection'] as const
export const faultVerbs = ['get', 'list', 'watch', ...writeVerbs] as const
export type FaultVerb = (typeof faultVerbs)[number]

/** The verbs on which the API's contract allows each effect. A read, for example, never conflicts. */
export const verbsOfEffect = {
  Conflict: ['update', 'patch', 'delete'],
  TooManyRequests: faultVerbs,
  InternalError: faultVerbs,
  Forbidden: faultVerbs,
  Delay: faultVerbs,
  Hold: faultVerbs,
  Drop: faultVerbs,
  LoseResponse: writeVerbs,
  CompetingWrite: ['update', 'patch', 'delete'],
  LagWatch: ['watch'],
  CloseWatch: ['watch'],
  ExpireWatch: ['watch'],
  LoseLease: ['update', 'patch'],
} as const satisfies Record<string, readonly FaultVerb[]>

/** A FaultRuleSpec selects requests and states what happens to them. A selector that is omitted matches everything. */
export interface FaultRuleSpec {
  /** Specifies what happens to a request. */
  readonly effect: keyof typeof verbsOfEffect
  /** Selects the requests of one user. Without `user` and `userAgent`, the rule matches every client except Kubernetes' own components. */
  readonly user?: string
  /** Selects the requests whose User-Agent header starts with this string. */
  readonly userAgent?: string
  /** Selects requests by their verb. Defaults to all verbs that the effect allows. */
  readonly verbs?: readonly FaultVerb[]
  /** Selects an API group. The core group is `''`. */
  readonly group?: string
  /** Selects a resource by its plural name, such as `deployments`. */
  readonly resource?: string
  /** Selects a subresource, such as `status`. `''` selects only the main resource. */
  readonly subresource?: string
  /** Selects a namespace. */
  readonly namespace?: string
  /** Selects the object with this name. */
  readonly name?: string
  /** Skips the matching requests before this one, counted from 1. */
  readonly nth?: number
  /** Limits how often the rule fires. Defaults to 1 with `nth` or `LoseLease`, and otherwise to no limit. */
  readonly times?: number
  /** Makes the rule fire on this share of the matching requests, from 0 to 1. */
  readonly share?: number
  /** Seeds the choice of requests for `share`. Defaults to 1. */
  readonly seed?: number
  /** Sets the delay of `Delay` or `LagWatch`, such as `500ms`. Without it, `LagWatch` holds events until the rule is deleted. */
  readonly duration?: string
  /** Sets the JSON merge patch of `CompetingWrite`. By default, the write changes an annotation. */
  readonly patch?: Readonly<Record<string, unknown>>
}

/** A FaultRule injects a fault into the requests that it matches, for as long as it exists. */
export interface FaultRule {
  apiVersion?: string
  kind?: string
  metadata: ObjectMeta
  spec: FaultRuleSpec
  /** Identifies the user who wrote the spec. The API server sets it, and `CompetingWrite` and `LoseLease` write as this user. */
  author?: UserInfo
  /** Counts the requests that have matched, and those among them that got the fault. `writeError` says why a write last failed. */
  status?: { matched: number; fired: number; writeError?: string }
}

/** Identifies the FaultRule resource, which exists only in a cluster that was started with faults enabled. */
export const faultRules: TypedResource<FaultRule> = { group: 'test.quorate.dev', version: 'v1', resource: 'faultrules' }
