import { expect, it } from 'vitest'
import { scaled } from '../../base/timeout-scale.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { ConnectionError, NotSent, type TransportRequest } from '../../client/client.js'
import { answer } from '../../client/testdata/faulty-transport.js'
import { transportWithRetries } from './retries.js'

const get: TransportRequest = { method: 'GET', path: '/api' }
const post: TransportRequest = { method: 'POST', path: '/api' }
const jsonPatch: TransportRequest = { method: 'PATCH', path: '/api', headers: { 'content-type': 'application/json-patch+json' } }
const probe: TransportRequest = { ...get, timeoutMs: 3_000 }
const lost = new ConnectionError('lost')
const refused = new NotSent('refused')

/** Sends a request to a server whose nth response is `script(n)`. The time is that of a machine of normal speed. */
async function play(request: TransportRequest, script: (attempt: number) => number | Error, { timeout, headers = {} } = {}) {
  const clock = new VirtualClock()
  const warnings: string[] = []
  let attempts = 0
  const respond = async () => {
    const next = script(attempts++)
    if (next instanceof Error) throw next
    return { ...answer(next, { kind: 'Status', code: next, message: 'the store cannot be reached' }), headers }
  }
  const startedAtMs = clock.monotonic()
  const result = transportWithRetries({ request: respond }, { clock, timeout, warn: (line) => warnings.push(line) })
    .request(request)
    .then(
      ({ status }) => status,
      (error) => error,
    )
    .then((outcome) => ({ outcome, attempts, warnings, tookMs: (clock.monotonic() - startedAtMs) / scaled(1) }))
  await clock.advance(scaled(600_000))
  return result
}

const once = (failure: number | Error) => (attempt: number) => (attempt === 0 ? failure : 200)

it.each([429, 500, 502, 503, 504, lost, refused])('repeats reads and writes after %s, without a word', async (failure) => {
  for (const request of [get, post]) expect(await play(request, once(failure))).toMatchObject({ outcome: 200, attempts: 2, warnings: [] })
})

it.each([400, 401, 403, 404, 409, 422, 501, new NotSent('certificate has expired'), new TypeError('bug')])(
  'fails immediately after %s',
  async (failure) => {
    expect(await play(post, once(failure))).toMatchObject({ outcome: failure, attempts: 1, tookMs: 0 })
  },
)

it.each([
  ['a server error', get, 503, undefined, 60_000],
  ['a lost connection', post, lost, undefined, 60_000],
  ['a server that was never reached', get, refused, undefined, 3_000],
  ['any server, with a timeout', get, refused, '2m0s', 120_000],
  ['a probe', probe, 503, '2m0s', 500],
  ['a probe with a signal', { ...get, signal: new AbortController().signal }, lost, undefined, 500],
  ['a probe of a stopped server', probe, refused, undefined, 0],
  ['a health endpoint', { ...get, path: '/readyz?verbose' }, 500, undefined, 0],
])('gives up on %s', async (_, request, failure, timeout, tookMs) => {
  expect(await play(request, () => failure, { timeout })).toMatchObject({ outcome: failure, tookMs })
})

it('waits for a server that restarts', async () => {
  expect(await play(get, (attempt) => [lost, ...Array(30).fill(refused)][attempt] ?? 200)).toMatchObject({ outcome: 200 })
})

it('says once which request keeps failing, and why', async () => {
  const { warnings } = await play(get, () => 503)
  expect(warnings).toEqual([expect.stringMatching(/^GET \/api keeps failing: the store cannot be reached. Retrying for up to \d+s$/)])
})

it('honors Retry-After, within the limit', async () => {
  expect(await play(get, once(429), { headers: { 'retry-after': '3' } })).toMatchObject({ tookMs: 3_000 / scaled(1) })
  expect(await play(get, once(429), { headers: { 'retry-after': '9999' } })).toMatchObject({ tookMs: 60_000 })
})

it.each([
  [429, 200],
  [refused, 200],
  [503, 503],
  [lost, lost],
])('repeats a JSON patch only if it had no effect: %s', async (failure, outcome) => {
  expect(await play(jsonPatch, once(failure))).toMatchObject({ outcome })
})
