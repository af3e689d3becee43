import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { describe, expect, it } from 'vitest'
import { VirtualClock } from '../virtual-clock.js'
import { answersTcp } from './tcp-answer.js'

/** Testing a timeout needs an unreachable host. See test/system/endpoint.test.ts. */
describe('a host is reachable', () => {
  it('if it accepts or refuses a connection, even when this process notices late', async () => {
    const clock = new VirtualClock()
    const ask = async () => {
      const asked = answersTcp(address, 1_000, clock)
      await clock.advance(1_000)
      return asked
    }
    const server = createServer().listen(0, '127.0.0.1')
    await once(server, 'listening')
    const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
    expect(await ask()).toBe(true)
    await new Promise((resolve) => server.close(resolve))
    expect(await ask()).toBe(true)
  })
})
