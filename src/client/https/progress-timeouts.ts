/**
 * Makes the timeout of a request measure a lack of progress instead of the total time. It restarts when a part of the response arrives,
 * and pauses while other responses keep the link busy. Both are bounded, so every request ends. Sending a body is not counted as progress.
 */
import type { Cancel, Clock } from '../../base/clock.js'
import { scaled } from '../../base/timeout-scale.js'
import { ConnectionError, TimedOut } from '../client.js'
import { responseBytesMax, responseTimeoutMs, type Session } from './session.js'

/** Time is counted in ticks, so a process that was too busy to read its sockets loses only one. */
const tickMs = 250
/** A server that sends less than this within the timeout makes no progress. */
const progressBytesMin = 1024
/** From 256 kbit/s, the link may be saturated, and a response may be queued behind the others. */
const busyBytesPerTick = 8_000
const queuedMsMax = 60_000
const totalMsMax = 300_000

/** Counts the bytes that have arrived. */
interface Meter {
  bytes: number
}

/** Returns a session whose requests throw TimedOut if they stall. Its streams keep their fixed timeout for the response headers. */
export function withProgressTimeouts(session: Session, clock: Clock): Session {
  const link: Meter = { bytes: 0 }
  return {
    async request(request, headers) {
      const { timeoutMs = scaled(responseTimeoutMs) } = request
      const own: Meter = { bytes: 0 }
      const stalled = new AbortController()
      const signal = request.signal ? AbortSignal.any([request.signal, stalled.signal]) : stalled.signal
      const cancel = onStall(clock, { own, link }, timeoutMs, (why) => stalled.abort(new TimedOut(why)))
      try {
        const response = await session.stream({ ...request, signal, timeoutMs: scaled(totalMsMax) }, headers)
        const body = await readAll(metered(response.body, link), own)
        // An aborted stream ends without an error.
        signal.throwIfAborted()
        return { ...response, body }
      } finally {
        cancel()
      }
    },
    async stream(request, headers) {
      const response = await session.stream(request, headers)
      return { ...response, body: metered(response.body, link) }
    },
    isOpen: () => session.isOpen(),
    recover: () => session.recover(),
    close: () => session.close(),
    destroy: () => session.destroy(),
  }
}

async function* metered(body: AsyncIterable<Uint8Array>, meter: Meter): AsyncIterable<Uint8Array> {
  for await (const chunk of body) {
    meter.bytes += chunk.length
    yield chunk
  }
}

async function readAll(body: AsyncIterable<Uint8Array>, meter: Meter): Promise<Uint8Array> {
  const chunks: Uint8Array[] = []
  for await (const chunk of metered(body, meter)) {
    if (meter.bytes > responseBytesMax) throw new ConnectionError(`the response is larger than ${responseBytesMax} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}

function onStall(clock: Clock, { own, link }: Record<'own' | 'link', Meter>, timeoutMs: number, fail: (why: string) => void): Cancel {
  let progress = { bytes: 0, quietMs: 0, queuedMs: 0 }
  let linkBytes = link.bytes
  let totalMs = 0
  const tick = (): void => {
    const isLinkBusy = link.bytes - linkBytes >= busyBytesPerTick
    linkBytes = link.bytes
    totalMs += tickMs
    if (own.bytes - progress.bytes >= progressBytesMin) progress = { bytes: own.bytes, quietMs: 0, queuedMs: 0 }
    else if (isLinkBusy && progress.queuedMs < queuedMsMax) progress.queuedMs += tickMs
    else progress.quietMs += tickMs

    if (progress.quietMs >= timeoutMs)
      fail(own.bytes === 0 ? `no response within ${timeoutMs} ms` : `the response stalled for ${timeoutMs} ms after ${own.bytes} bytes`)
    else if (totalMs >= scaled(totalMsMax)) fail(`the response was still incomplete after ${totalMs} ms`)
    else cancel = clock.timer(tickMs, tick)
  }
  let cancel = clock.timer(tickMs, tick)
  return () => cancel()
}
