import type { Clock } from '../../base/clock.js'
import type { Metrics } from '../../base/metrics.js'
import type { Random } from '../../base/random.js'
import type { ApiRequest } from '../handler.js'
import type { RequestInfo } from '../request-info.js'
import type { AuditSink } from './event.js'
import type { AuditPolicy } from './policy.js'
import { RequestAudit, type RequestAuditDeps } from './request-audit.js'

/** The policy from --audit-policy-file and the backends that receive its events. */
export interface AuditOptions {
  readonly policy: AuditPolicy
  readonly sinks: readonly AuditSink[]
}

/** A client's Audit-ID header is truncated to this length. */
const idLengthMax = 128

/** Starts the audit of each request. A server without an audit policy has no Auditor. */
export class Auditor {
  readonly #deps: RequestAuditDeps
  readonly #random: Random

  constructor({ policy, sinks }: AuditOptions, { clock, random, metrics }: { clock: Clock; random: Random; metrics: Metrics }) {
    const events = metrics.counter('apiserver_audit_event_total', 'Number of audit events generated.')
    const rejected = metrics.counter(
      'apiserver_audit_requests_rejected_total',
      'Number of requests rejected because they could not be audited.',
    )
    const levels = metrics.counter('apiserver_audit_level_total', 'Number of requests, by audit level.', ['level'])
    this.#random = random
    this.#deps = {
      policy,
      clock,
      observeLevel: (level) => levels.inc([level]),
      write(event) {
        events.inc()
        const allWritten = (kept: readonly boolean[]) => {
          const isKept = kept.every(Boolean)
          if (!isKept && event.stage === 'RequestReceived') rejected.inc()
          return isKept
        }
        const answers = sinks.map((sink) => sink.write([event]))
        return answers.some((answer) => answer instanceof Promise)
          ? Promise.all(answers.map(async (answer) => answer)).then(allWritten)
          : allWritten(answers as boolean[])
      },
    }
  }

  begin(request: ApiRequest, info: RequestInfo): RequestAudit {
    const given = request.credentials.header('audit-id')
    return new RequestAudit(this.#deps, request, info, given ? given.slice(0, idLengthMax) : this.#random.uuid())
  }
}
