import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:http2'
import { get } from 'node:https'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { createCa, createLeaf } from '../../pki/certificates.js'
import { listen } from './listen.js'

// More than the sockets' buffers hold, so that the server has to wait before it can use its buffer again.
const chunks = Array.from({ length: 6_000 }, (_, i) => Buffer.alloc(3_000 + (i % 2_000), i % 251))
let listening

beforeAll(async () => {
  const nowMs = Date.now()
  const leaf = await createLeaf(await createCa('a', { nowMs }), { commonName: 'a', usages: ['server'], nowMs })
  const handle = (_, responder) => responder.respond(200, {}, [...chunks])
  listening = await listen({ host: '127.0.0.1', port: 0, maxRequestBytes: 1, ...leaf, handle })
})
afterAll(() => listening.close(0))

async function slowDigest(body) {
  const hash = createHash('sha1')
  for await (const chunk of body) {
    hash.update(chunk)
    await new Promise(setImmediate)
  }
  return hash.digest('hex')
}

const expected = createHash('sha1').update(Buffer.concat(chunks)).digest('hex')

it('sends a long response intact to a slow HTTP/1.1 client', async () => {
  const [response] = await once(get(`https://127.0.0.1:${listening.port}`, { rejectUnauthorized: false, agent: false }), 'response')
  expect(await slowDigest(response)).toBe(expected)
})

it.each([2 ** 16, 2 ** 22])('sends long responses intact on one HTTP/2 connection with a window of %i bytes', async (window) => {
  const session = connect(`https://127.0.0.1:${listening.port}`, { rejectUnauthorized: false, settings: { initialWindowSize: window } })
  try {
    await once(session, 'connect')
    session.setLocalWindowSize(window)
    const digests = [1, 2].map(() => slowDigest(session.request({ ':path': '/' })))
    expect(await Promise.all(digests)).toEqual([expected, expected])
  } finally {
    session.destroy()
  }
})
