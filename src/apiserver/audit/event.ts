/** Defines the audit.k8s.io/v1 Event, which records one stage of a request. */
import type { UserInfo as WireUser } from '../../api/types/authentication-v1.js'

export const auditLevels = ['None', 'Metadata', 'Request', 'RequestResponse'] as const
export type AuditLevel = (typeof auditLevels)[number]

export const auditStages = ['RequestReceived', 'ResponseStarted', 'ResponseComplete', 'Panic'] as const
export type AuditStage = (typeof auditStages)[number]

/** Adds an audit annotation. `from` is the minimum audit level at which it is recorded. */
export type Annotate = (key: string, value: string, from?: 'Request') => void

export interface ObjectReference {
  readonly resource?: string | undefined
  readonly namespace?: string | undefined
  readonly name?: string | undefined
  readonly uid?: string | undefined
  readonly apiGroup?: string | undefined
  readonly apiVersion?: string | undefined
  readonly resourceVersion?: string | undefined
  readonly subresource?: string | undefined
}

/** Absent fields are set to undefined, because objects with the same shape are faster to build. */
export interface AuditEvent {
  readonly kind: 'Event'
  readonly apiVersion: 'audit.k8s.io/v1'
  readonly level: AuditLevel
  readonly auditID: string
  readonly stage: AuditStage
  readonly requestURI: string
  readonly verb: string
  readonly user: WireUser
  readonly impersonatedUser?: WireUser | undefined
  readonly sourceIPs?: readonly string[] | undefined
  readonly userAgent?: string | undefined
  readonly objectRef?: ObjectReference | undefined
  readonly responseStatus?: Readonly<Record<string, unknown>> | undefined
  readonly requestObject?: unknown
  readonly responseObject?: unknown
  readonly requestReceivedTimestamp: string
  readonly stageTimestamp: string
  readonly annotations?: Readonly<Record<string, string>> | undefined
}

/** A destination for audit events. */
export interface AuditSink {
  /**
   * Writes events. In the blocking modes, the request waits for the result. Returns false if a required event was lost and the request must
   * fail.
   */
  write(events: readonly AuditEvent[]): boolean | Promise<boolean>
  /** Flushes the pending events. */
  close(): Promise<void>
}

/** Formats an event as one line in the "legacy" format. */
export function legacyLine(event: AuditEvent): string {
  const quoted = (value: string | undefined, absent: string) => JSON.stringify(value || absent)
  const groups = (user: WireUser | undefined, absent: string) =>
    JSON.stringify(user?.groups?.length ? user.groups.map((group) => JSON.stringify(group)).join(',') : absent)
  const { user, impersonatedUser: other, objectRef, responseStatus, sourceIPs } = event
  const parts = [
    `id=${JSON.stringify(event.auditID)} stage=${JSON.stringify(event.stage)} ip=${quoted(sourceIPs?.[0], '<unknown>')}`,
    `method=${JSON.stringify(event.verb)} user=${quoted(user.username, '<none>')} groups=${groups(user, '<none>')}`,
    `as=${quoted(other?.username, '<self>')} asgroups=${groups(other, '<lookup>')}`,
    `user-agent=${JSON.stringify(event.userAgent ?? '')} namespace=${quoted(objectRef?.namespace, '<none>')}`,
    `uri=${JSON.stringify(event.requestURI)} response="${responseStatus ? String(responseStatus['code']) : '<deferred>'}"`,
  ]
  return `${event.requestReceivedTimestamp} AUDIT: ${parts.join(' ')}`
}
