/**
 * Remembers the permissions that the clients of `kubeconfigFor` lack. Operators often drop such an error, as event recorders do, so only
 * the cluster can fail their test.
 */
import type { Status } from '../../api/types/meta-v1.js'
import type { SentResponse } from '../../apiserver/filter-chain.js'
import { escapeLine } from '../../base/terminal-text.js'
import { bodyOf } from './activity.js'

/** Matches the denials of the authorizer and of RBAC's escalation check. A quota, a webhook or a FaultRule also responds with 403. */
const missingPermission = /forbidden: User "[^"]*" cannot |is attempting to grant RBAC permissions/
const linesMax = 10

export class Denials {
  /** The Authorization headers of the watched clients. */
  readonly #credentials = new Set<string>()
  /** The message for each request that was denied, and has not been allowed since. */
  readonly #messages = new Map<string, string>()

  watch(token: string): void {
    this.#credentials.add(`Bearer ${token}`)
  }

  record({ request, info, user, status, body }: SentResponse): void {
    if (this.#credentials.size === 0 || !this.#credentials.has(request.credentials.header('authorization') ?? '')) return
    const message = status === 403 ? (bodyOf<Status>(body)?.message ?? '') : ''
    const key = `${user?.name} ${info.verb} ${request.path}`
    if (missingPermission.test(message)) this.#messages.set(key, message)
    // An operator can start before its role is bound or aggregated.
    else if (status < 400) this.#messages.delete(key)
  }

  /** Returns the lines of a report on the missing permissions, if there are any. */
  missing(): string[] {
    const messages = [...new Set(this.#messages.values())]
    if (messages.length === 0) return []
    return [
      'a client of kubeconfigFor lacks a permission:',
      ...messages.slice(0, linesMax).map((message) => `  ${escapeLine(message)}`),
      'Grant it to the ServiceAccount. If the test expects the denial, pass { allowDenials: true } to kubeconfigFor.',
    ]
  }
}
