/**
 * Defines the interface for authorization. The API server calls its authorizers in order, and the first one that allows or denies a request
 * decides. If none does, the request is forbidden.
 */
import type { UserInfo } from '../authn/authenticator.js'

/** Describes the action that a user requests. */
export interface Attributes {
  readonly user: UserInfo
  readonly verb: string
  /** Is set for a resource request. Any other request sets `path` instead. */
  readonly resource?: {
    readonly group: string
    readonly version: string
    readonly resource: string
    readonly subresource: string
    readonly namespace: string
    readonly name: string
    readonly fieldSelector?: string
    readonly labelSelector?: string
  }
  readonly path?: string
}

/** The result of one authorizer. 'no opinion' leaves the decision to the next authorizer. */
export interface Decision {
  readonly outcome: 'allow' | 'deny' | 'no opinion'
  readonly reason: string
  /** Describes an error during the evaluation, such as an unreachable webhook. Another authorizer can still allow the request. */
  readonly error?: string
}

/** An Authorizer decides whether a user has permission to perform an action. */
export interface Authorizer {
  readonly name: string
  /** Returns the decision. It returns synchronously if it needs no I/O, as RBAC, Node and AlwaysAllow always do. */
  authorize(attributes: Attributes): Decision | Promise<Decision>
  /** Returns the rules that apply to a user in a namespace, for SelfSubjectRulesReview. */
  rulesFor?(user: UserInfo, namespace: string): RuleSet
}

export interface RuleSet {
  readonly resourceRules: readonly {
    verbs: readonly string[]
    apiGroups: readonly string[]
    resources: readonly string[]
    resourceNames?: readonly string[]
  }[]
  readonly nonResourceRules: readonly { verbs: readonly string[]; nonResourceURLs: readonly string[] }[]
  readonly incomplete: boolean
  readonly evaluationError?: string
}
