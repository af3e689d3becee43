import type { ClientHttp2Session } from 'node:http2'
import { setImmediate } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { VirtualClock } from '../virtual-clock.js'
import { keepAlive } from './http2-keep-alive.js'

it.each([true, false])('waits for a ping behind other data only with acceptsAnyData (%s)', async (acceptsAnyData) => {
  const clock = new VirtualClock()
  const session = { socket: { bytesRead: 0 }, ping: vi.fn(), destroy: vi.fn() }
  keepAlive(session as unknown as ClientHttp2Session, clock, { pingEveryMs: 100, pingTimeoutMs: 100, acceptsAnyData })
  const receive = async (...amounts: readonly number[]): Promise<void> => {
    for (const bytes of amounts) {
      session.socket.bytesRead += bytes
      await clock.advance(100)
      await setImmediate()
    }
  }
  await receive(1, 1, 1, 1)
  expect(session.destroy).toHaveBeenCalledTimes(acceptsAnyData ? 0 : 1)
  await receive(0)
  expect(session.destroy).toHaveBeenCalledOnce()
})
