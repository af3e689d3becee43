import { expect, it } from 'vitest'
import { VirtualClock } from '../../base/virtual-clock.js'
import { ConnectionError, NotSent, type TransportRequest } from '../../client/client.js'
import { transportWithRetries } from './cluster-client.js'

/** Returns a transport that counts its requests and fails the first `times` of them. */
function failing(times: number, error: Error) {
  const counted = { asked: 0 }
  const request = async () => {
    if (counted.asked++ < times) throw error
    return { status: 200, headers: {}, body: new Uint8Array() }
  }
  return { counted, transport: { request, stream: () => Promise.reject(error), close: async () => undefined } }
}
const get: TransportRequest = { method: 'GET', path: '/' }
const post: TransportRequest = { method: 'POST', path: '/' }

it('retries only reads, and writes that were never sent', async () => {
  for (const [asked, error] of [
    [get, new ConnectionError('lost')],
    [post, new NotSent('refused')],
  ] as const) {
    const { transport, counted } = failing(2, error)
    expect(await transportWithRetries(transport, new VirtualClock()).request(asked)).toMatchObject({ status: 200 })
    expect(counted.asked).toBe(3)
  }
  const { transport, counted } = failing(1, new ConnectionError('lost'))
  await expect(transportWithRetries(transport, new VirtualClock()).request(post)).rejects.toThrow('lost')
  expect(counted.asked).toBe(1)
})

it('retries until the timeout, and fails without waiting if there is none', async () => {
  const clock = new VirtualClock()
  const late = failing(200, new NotSent('refused'))
  const answer = transportWithRetries(late.transport, clock, '1m0s').request(post)
  await clock.advance(60_000)
  expect(await answer).toMatchObject({ status: 200 })
  const gone = failing(Number.POSITIVE_INFINITY, new NotSent('refused'))
  await expect(transportWithRetries(gone.transport, clock).request(post)).rejects.toThrow('refused')
})
