/**
 * Measures the requests of a typical operator on a new API server: custom resources of a large CRD with CEL rules, and pods in protobuf, as
 * Go clients send them. PODS sets the number of objects of each kind.
 */
import { encodeProtobuf, protobufType } from '../src/api/codec/protobuf.js'
import { kindSchema, type StructSchema } from '../src/api/schema/schema.js'
import { definition, group, thing } from './definitions.js'
import type { Caller } from './http2-caller.js'
import { perSecond } from './load.js'
import { until } from './processes.js'
import type { Figures } from './report.js'
import { pod } from './sample-pod.js'
import { compareApiServers, namespace } from './served-api.js'
import { setting } from './settings.js'

const count = setting('PODS', 2_000)
const callers = 64
const lists = 20
const things = `/apis/${group}/v1/namespaces/bench/things0`

const customRows = {
  creates: ['custom resources: creates', '/s'],
  applies: ['custom resources: server-side applies', '/s'],
  lists: [`custom resources: lists of ${count}`, '/s'],
} as const

const protobufRows = {
  protobufCreates: ['pods in protobuf: creates', '/s'],
  protobufReads: ['pods in protobuf: reads', '/s'],
  protobufLists: [`pods in protobuf: lists of ${count}`, '/s'],
} as const

/** Every apply adds a manager and changes a field that a CEL rule reads. */
function configuration(i: number): string {
  return JSON.stringify({ apiVersion: `${group}/v1`, kind: 'Thing0', metadata: { name: `thing-${i}` }, spec: { replicas: 3 } })
}

async function measureCustomResources(caller: Caller): Promise<Figures<keyof typeof customRows>> {
  await perSecond(1, 1, () => caller.request('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition(0)))
  // kube-apiserver delays the creates of a CRD that was established less than two seconds ago, which must not count.
  await until('the CRD is served without a delay', 60_000, async () => (await rateOfOneDryRun(caller)) > 1)
  const apply = (i: number) =>
    caller.request('PATCH', `${things}/thing-${i}?fieldManager=operator&force=true`, configuration(i), 'application/apply-patch+yaml')
  return {
    creates: await perSecond(count, callers, (i) => caller.request('POST', things, thing(0, i))),
    applies: await perSecond(count, callers, apply),
    lists: await perSecond(lists, 1, () => caller.request('GET', things)),
  }
}

function rateOfOneDryRun(caller: Caller): Promise<number> {
  return perSecond(1, 1, () => caller.request('POST', `${things}?dryRun=All`, thing(0, 0)))
}

async function measureProtobuf(caller: Caller): Promise<Figures<keyof typeof protobufRows>> {
  const schema = kindSchema({ group: '', version: 'v1', kind: 'Pod' }) as StructSchema
  const bodies = Array.from({ length: count }, (_, i) => encodeProtobuf(schema, JSON.parse(pod(i))))
  const headers = { 'content-type': protobufType, accept: protobufType }
  return {
    protobufCreates: await perSecond(count, callers, (i) => caller.send('POST', `${namespace}/pods`, headers, bodies[i])),
    protobufReads: await perSecond(count * 3, callers, (i) => caller.getAs(protobufType, `${namespace}/pods/pod-${i % count}`)),
    protobufLists: await perSecond(lists, 1, () => caller.getAs(protobufType, `${namespace}/pods`)),
  }
}

compareApiServers({ ...customRows, ...protobufRows }, async ({ caller }) => ({
  ...(await measureCustomResources(caller)),
  ...(await measureProtobuf(caller)),
})).catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
