import { PassThrough } from 'node:stream'
import { setImmediate } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { TimedOut, type TransportRequest } from '../client.js'
import { withProgressTimeouts } from './progress-timeouts.js'
import type { Session } from './session.js'

/** Starts a request with a timeout of 3 s, and another one on the same link. */
function start(signal?: AbortSignal) {
  const clock = new VirtualClock()
  const bodies = { own: new PassThrough(), other: new PassThrough() }
  const stream: Session['stream'] = async (request) => {
    const body = request.path === '/own' ? bodies.own : bodies.other
    request.signal?.addEventListener('abort', () => body.end())
    return { status: 200, headers: {}, body }
  }
  const session = withProgressTimeouts({ stream } as Session, clock)
  const send = (request: TransportRequest) =>
    session.request(request, {}).then(
      ({ body }) => body.length,
      (error: unknown) => error,
    )
  void send({ method: 'GET', path: '/other' })
  const outcome = send({ method: 'GET', path: '/own', timeoutMs: 3_000, signal })
  /** Feeds one of the responses for a time. Then ends the first request's, and returns its size or its error. */
  return async (to: keyof typeof bodies, bytesPerSecond: number, seconds: number): Promise<unknown> => {
    for (let step = 0; step < seconds * 4 && !bodies[to].writableEnded; step++) {
      bodies[to].write(Buffer.alloc(bytesPerSecond / 4))
      await setImmediate()
      await clock.advance(250)
    }
    bodies.own.end()
    return outcome
  }
}

it('waits for a response that keeps arriving', async () => {
  expect(await start()('own', 2_000, 100)).toBe(200_000)
})

it('waits while other responses keep the link busy', async () => {
  expect(await start()('other', 40_000, 50)).toBe(0)
})

it.each([
  ['a nearly idle link', 'other', 2_000, 3, 'no response within 3000 ms'],
  ['a link that is always busy', 'other', 40_000, 63, 'no response within 3000 ms'],
  ['a trickle', 'own', 4, 3, 'the response stalled for 3000 ms after 12 bytes'],
  ['an endless response', 'own', 2_000, 300, 'the response was still incomplete after 300000 ms'],
] as const)('times out on %s', async (_, to, bytesPerSecond, seconds, message) => {
  expect(await start()(to, bytesPerSecond, seconds)).toStrictEqual(new TimedOut(message))
})

it('never returns a part of an aborted response', async () => {
  const abort = new AbortController()
  const outcome = start(abort.signal)('own', 2_000, 1)
  abort.abort('interrupted')
  expect(await outcome).toBe('interrupted')
})
