/** Follows the requests of a test cluster, to know when it is quiet and to report its recent history. */
import type { KubeObject } from '../../api/object.js'
import type { Status } from '../../api/types/meta-v1.js'
import { isFromKubernetes, testHelperUser, requestUserAgent } from '../../apiserver/control-plane-users.js'
import { type FaultRule, faultRules } from '../../apiserver/faults/fault-rule.js'
import type { SentResponse } from '../../apiserver/filter-chain.js'
import { parseBody } from '../../apiserver/rest/body.js'
import type { Clock } from '../../base/clock.js'
import { escapeLine } from '../../base/terminal-text.js'

const historyMax = 40

interface Entry {
  readonly atMs: number
  readonly response: SentResponse
}

export class Activity {
  /** The number of requests that are not part of an idle cluster's routine. */
  count = 0
  /** The last status of each FaultRule. It outlives the rule and the API servers. */
  readonly faultStatuses = new Map<string, FaultRule['status']>()
  readonly #clock: Clock
  readonly #startMs: number
  readonly #onActivity: () => void
  #history: Entry[] = []

  constructor(clock: Clock, onActivity: () => void) {
    this.#clock = clock
    this.#startMs = clock.monotonic()
    this.#onActivity = onActivity
  }

  record(response: SentResponse): void {
    const { request, info, user, status } = response
    const isRead = request.method === 'GET'
    const isOwn = user !== undefined && (isFromKubernetes(user, request) || (isRead && user.name === testHelperUser))
    const isHeartbeat = info.resource === 'leases' || (isOwn && info.resource === 'nodes' && user.name === 'system:nodes')
    if (isOwn && (isRead || (isHeartbeat && status < 400))) return
    this.#onActivity()
    if (info.group === faultRules.group && info.subresource === 'status' && status === 200)
      this.faultStatuses.set(info.name, bodyOf<FaultRule>(response.body)?.status)
    if (isHeartbeat && status < 400) return
    this.count++
    const isFailure = status >= 400 && status !== 404 && !isOwn
    // Kubernetes' controllers conflict with each other all the time, and retry.
    const isNoise =
      info.resource === 'events' || (isOwn && (status === 409 || info.group === faultRules.group || info.resource === 'clusterroles'))
    if (!isFailure && (isRead || isNoise)) return
    if (this.#history.push({ atMs: this.#clock.monotonic(), response }) >= 2 * historyMax) this.#history = this.#history.slice(-historyMax)
  }

  /** Forgets the requests of the cluster's own start. */
  clearHistory(): void {
    this.#history = []
  }

  /** Returns one line for each of the last writes and failed requests, oldest first. */
  history(limit = historyMax): string[] {
    return this.#history
      .slice(-limit)
      .map(({ atMs, response }) => escapeLine(`${((atMs - this.#startMs) / 1000).toFixed(2).padStart(8)} s  ${describe(response)}`))
  }
}

function describe(response: SentResponse): string {
  const { request, info, user, status } = response
  const body = bodyOf<KubeObject & Status>(response.body)
  const name = [info.namespace, info.name || body?.metadata?.name].filter((part, at, all) => part && part !== all[at - 1]).join('/')
  const target = info.isResource ? [[info.resource, info.subresource].filter(Boolean).join('/'), name].filter(Boolean).join(' ') : info.path
  const agent = requestUserAgent(request).split(/[/ ]/)[0]
  const client =
    user?.name === testHelperUser ? 'the test' : `${user?.name ?? 'unauthenticated'}${agent && agent !== user?.name ? ` (${agent})` : ''}`
  return `${client}: ${info.verb} ${target}${status >= 400 ? ` failed with ${status}: ${body?.message ?? ''}` : ''}`
}

/** Decodes a response in JSON or protobuf. Returns undefined for anything else. */
export function bodyOf<T>(chunks: readonly Uint8Array[] | undefined): Partial<T> | undefined {
  const bytes = Buffer.concat(chunks ?? [])
  const isJson = bytes[0] === '{'.charCodeAt(0)
  try {
    return parseBody(bytes, isJson ? 'application/json' : 'application/vnd.kubernetes.protobuf', { kind: 'Status' }) as Partial<T>
  } catch {
    return undefined
  }
}
