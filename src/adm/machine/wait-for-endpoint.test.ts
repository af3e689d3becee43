import { once } from 'node:events'
import { createServer } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { freePort } from '../../base/testdata/free-ports.js'
import { waitForEndpoint } from './wait-for-endpoint.js'

it('waits until the endpoint accepts a connection', async () => {
  const port = await freePort()
  const server = createServer((socket) => socket.destroy())
  onTestFinished(() => server.close())
  const clock = { monotonic: () => 0, sleep: async () => server.listening || once(server.listen(port, '127.0.0.1'), 'listening') }
  expect([await waitForEndpoint(`https://127.0.0.1:${port}`, clock), server.listening]).toEqual([true, true])
})

it('gives up without an error', async () => {
  let nowMs = 0
  const clock = { monotonic: () => nowMs, sleep: async () => void (nowMs += 3_600_000) }
  expect(await waitForEndpoint(`https://127.0.0.1:${await freePort()}`, clock)).toBe(false)
})
