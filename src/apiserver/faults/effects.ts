/** The effects of a rule on one request. Those on an open watch are in faulty-watch.ts. */
import { conflict, forbidden, internalError, serviceUnavailable, tooManyRequests } from '../../api/status.js'
import { type Clock, microTimestamp } from '../../base/clock.js'
import { parseDurationMs } from '../../base/duration.js'
import type { Random } from '../../base/random.js'
import type { Responder } from '../handler.js'
import type { RestRequest } from '../rest/context.js'
import type { ActiveRule } from './active-rule.js'
import { type ClientAs, compete } from './competing-write.js'
import { faultRules } from './fault-rule.js'

export interface EffectDeps {
  readonly clientAs: ClientAs
  readonly clock: Clock
  readonly random: Random
}

/** Throws the injected error, or returns the request to continue with. */
export async function applyEffect(rule: ActiveRule, rest: RestRequest, deps: EffectDeps): Promise<RestRequest> {
  const { request, info } = rest
  const cause = `injected by FaultRule ${rule.name}`
  // A request that waits must still be complete if its client goes away meanwhile.
  if (request.method !== 'GET') await request.body()
  switch (rule.spec.effect) {
    case 'Conflict':
      throw conflict(
        info,
        info.name,
        `the object has been modified; please apply your changes to the latest version and try again (${cause})`,
      )
    case 'TooManyRequests':
      throw tooManyRequests(`Too many requests, please try again later (${cause})`, 1)
    case 'InternalError':
      throw internalError(cause)
    case 'Forbidden':
      throw forbidden(info, info.name, cause)
    case 'Drop':
      request.disconnect()
      // Only the audit log and the metrics see this error.
      throw serviceUnavailable(`the request was dropped (${cause})`)
    case 'LoseResponse':
      return { ...rest, responder: losingResponder(rest) }
    case 'Delay':
    case 'Hold':
      await wait(rule, deps.clock)
      return arrivingLate(rest, deps.clock)
    case 'CompetingWrite':
      await compete(rule, rest, rule.spec.patch ?? touch(deps), deps.clientAs)
      return rest
    case 'LoseLease':
      await compete(rule, rest, takeover(rule, deps), deps.clientAs)
      return rest
    default:
      return rest
  }
}

/** How long a delayed request may retry its write. */
const lateRequestMs = 60_000

/** A delayed request takes effect even if its client has given up, like one that was held up in the network. */
function arrivingLate(rest: RestRequest, clock: Clock): RestRequest {
  const untilMs = clock.monotonic() + lateRequestMs
  return { ...rest, isAbandoned: () => clock.monotonic() > untilMs }
}

function losingResponder({ request, responder }: RestRequest): Responder {
  return {
    respond(status, headers, chunks) {
      request.disconnect()
      responder.respond(status, headers, chunks)
    },
    stream(status, headers) {
      request.disconnect()
      return responder.stream(status, headers)
    },
  }
}

/** Waits for the rule's duration if it has one, and at most until the rule is deleted. */
async function wait({ spec: { duration }, removed }: ActiveRule, clock: Clock): Promise<void> {
  if (duration === undefined) return removed
  const waiting = new AbortController()
  await Promise.race([removed, clock.sleep(parseDurationMs(duration) ?? 0, waiting.signal)])
  waiting.abort()
}

/** Each write must change the object, or it would not get a new resource version. */
function touch({ random }: EffectDeps): Record<string, unknown> {
  return { metadata: { annotations: { [`${faultRules.group}/competing-write`]: random.suffix(8) } } }
}

function takeover({ name }: ActiveRule, { clock }: EffectDeps): Record<string, unknown> {
  const now = microTimestamp(clock.now())
  return { spec: { holderIdentity: `faultrule/${name}`, acquireTime: now, renewTime: now } }
}
