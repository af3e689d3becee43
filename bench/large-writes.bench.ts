/** The longest time for which one large write delays the API server's other clients. Each round uses a new API server. */
import { adminToken } from '../test/support/kubernetes/control-plane.js'
import { Caller } from './http2-caller.js'
import { clock, until } from './processes.js'
import { check } from './requirements.js'
import { record } from './results/record.js'
import { namespace, type ServedApi, withServedApi } from './served-api.js'
import { setting } from './settings.js'

const json = 'application/json'
const applyPatch = 'application/apply-patch+yaml'
const mergePatch = 'application/merge-patch+json'
const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'
const configMaps = `${namespace}/configmaps`
const widgets = '/apis/example.com/v1/widgets'

const list = <T>(length: number, item: (id: string) => T): T[] => Array.from({ length }, (_, i) => item(i.toString(36)))
const map = <T>(size: number, value: T, prefix = 'k'): Record<string, T> => Object.fromEntries(list(size, (id) => [prefix + id, value]))

function definition(name: string, properties: object): object {
  const schema = { openAPIV3Schema: { type: 'object', properties } }
  const names = { plural: `${name.toLowerCase()}s`, kind: name }
  const versions = [{ name: 'v1', served: true, storage: true, schema }]
  return { metadata: { name: `${names.plural}.example.com` }, spec: { group: 'example.com', scope: 'Cluster', names, versions } }
}

const configMap = (name: string, data: object): object => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data })
const widget = (name: string, fields: object): object => ({ apiVersion: 'example.com/v1', kind: 'Widget', metadata: { name }, ...fields })
const text = { type: 'string' }
const part = { type: 'object', required: ['name'], properties: { name: text, note: text } }
const widgetProperties = {
  names: { type: 'array', items: text, 'x-kubernetes-list-type': 'set' },
  parts: { type: 'array', items: part, 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['name'] },
}
const parts = (note: string): object => ({ parts: list(15_000, (name) => ({ name, note })) })
const described = { type: 'object', properties: map(100, { ...text, description: 'A sentence about this field. '.repeat(8) }) }

type Write = readonly [name: string, method: string, path: string, type: string, body: object]

/** Some writes change the object of an earlier one. */
const largeWrites: readonly Write[] = [
  ['create, one value of 1 MB', 'POST', configMaps, json, configMap('value', { a: 'x'.repeat(1e6) })],
  ['create, CRD of 1.3 MB', 'POST', definitions, json, definition('Described', map(50, described))],
  ['create, 60,000 keys', 'POST', configMaps, json, configMap('created', map(60_000, 'a'))],
  ['update, 60,000 keys', 'PUT', `${configMaps}/created`, json, configMap('created', map(60_000, 'b'))],
  ['merge patch, 60,000 keys', 'PATCH', `${configMaps}/created`, mergePatch, { data: map(60_000, 'c') }],
  ['apply, 60,000 keys', 'PATCH', `${configMaps}/applied?fieldManager=a`, applyPatch, configMap('applied', map(60_000, 'a'))],
]

/** One step of these writes, such as parsing or field tracking, can take a quarter of a second, and a step cannot pause. */
const largestWrites: readonly Write[] = [
  ['apply, 60,000 other keys', 'PATCH', `${configMaps}/applied?fieldManager=a`, applyPatch, configMap('applied', map(60_000, 'a', 'l'))],
  ['apply, 15,000 list items', 'PATCH', `${widgets}/parts?fieldManager=a`, applyPatch, widget('parts', parts('a'))],
  ['apply, taking those items', 'PATCH', `${widgets}/parts?fieldManager=b&force=true`, applyPatch, widget('parts', parts('b'))],
  ['create, set of 100,000 items', 'POST', widgets, json, widget('small', { names: list(100_000, String) })],
  ['create, set of 300,000 items', 'POST', widgets, json, widget('large', { names: list(300_000, String) })],
  ['create, CRD with 100,000 properties', 'POST', definitions, json, definition('Wide', map(100_000, text))],
]

const writes = [...largeWrites, ...largestWrites]
const largeLimitMs = 250
/** Kubernetes' latency objective for single-object calls, and the default timeout of a probe. */
const largestLimitMs = 1_000

/** Returns the slowest of the requests that another client sends, one after another, during the write and the second after it. */
async function longestDelayMs(api: ServedApi, other: Caller, [name, method, path, type, object]: Write): Promise<number> {
  const body = Buffer.from(JSON.stringify(object))
  let endMs = Number.POSITIVE_INFINITY
  const written = api.caller.send(method, path, { 'content-type': type }, body).finally(() => {
    endMs = clock.monotonic() + 1_000
  })
  let longestMs = 0
  while (clock.monotonic() < endMs) {
    const sentAtMs = clock.monotonic()
    await other.request('GET', '/livez/ping')
    longestMs = Math.max(longestMs, clock.monotonic() - sentAtMs)
    await clock.sleep(5)
  }
  const { status, body: response } = await written
  // The store's size limit rejects some of the largest writes, but only after the server has done their work.
  const isTooLarge = status === 500 && /too large|larger than max/.test(String(response()))
  if (status >= 300 && !isTooLarge) throw new Error(`"${name}" returned ${status}: ${response().subarray(0, 300)}`)
  return longestMs
}

/** Returns the longest delay of each write. */
async function measure(api: ServedApi): Promise<number[]> {
  await api.caller.request('POST', definitions, JSON.stringify(definition('Widget', widgetProperties)))
  await until('the CRD is served', 30_000, async () => (await api.caller.request('GET', widgets)).status === 200)
  const other = new Caller(api.url, adminToken, 1)
  try {
    const delays: number[] = []
    for (const write of writes) delays.push(await longestDelayMs(api, other, write))
    return delays
  } finally {
    other.close()
  }
}

async function main(): Promise<void> {
  const rounds: number[][] = []
  while (rounds.length < setting('ROUNDS', 3)) rounds.push(await withServedApi(measure))
  console.log('Each figure is the best round, because a write misses its limit only if every round does.')
  for (const [at, [name]] of writes.entries()) {
    const delays = rounds.map((round) => round[at] ?? Number.NaN)
    const limitMs = at < largeWrites.length ? largeLimitMs : largestLimitMs
    check(name, Math.min(...delays), 'ms', 'at most', limitMs)
    record(name, delays, 'ms', 'Longest wait', `at most ${limitMs}`)
  }
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
