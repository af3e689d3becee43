/** Measures one API server with 300 CRDs and 10,000 pods of 3 KB, which are listed in every format. */
import { definition, group, thing } from './definitions.js'
import type { Caller } from './http2-caller.js'
import { measure, perSecond } from './load.js'
import { clock, cpuSeconds, figure, median, rssMiB } from './processes.js'
import { pod } from './sample-pod.js'
import { namespace, type ServedApi, withServedApi } from './served-api.js'

const pods = 10_000
const definitions = 300
const creates = 5_000
const callers = 64
const lists = 12
/** The number of server restarts for each format. */
const starts = 3

const forms: Readonly<Record<string, string>> = {
  JSON: 'application/json',
  protobuf: 'application/vnd.kubernetes.protobuf',
  'a Table': 'application/json;as=Table;v=v1;g=meta.k8s.io',
}

async function listEverything(caller: Caller, pid: number): Promise<void> {
  await perSecond(pods, callers, (i) => caller.request('POST', `${namespace}/pods`, pod(i, undefined, 2)))
  figure(`memory with ${pods} pods`, rssMiB(pid), 'MiB')
  for (const [name, accept] of Object.entries(forms)) {
    await caller.getAs(accept, `${namespace}/pods`)
    const times: ListTime[] = []
    for (let i = 0; i < lists; i++) {
      // Change a pod, because the server would encode identical lists only once.
      const patch = JSON.stringify({ metadata: { annotations: { 'example.com/tick': `${name} ${i}` } } })
      await caller.request('PATCH', `${namespace}/pods/pod-${i}`, patch, 'application/merge-patch+json')
      times.push(await timeOfList(caller, pid, accept))
    }
    printTimes(`a later list of ${pods} pods as ${name}`, times)
  }
}

interface ListTime {
  readonly ms: number
  readonly cpuMs: number
}

async function timeOfList(caller: Caller, pid: number, accept: string): Promise<ListTime> {
  const cpu = cpuSeconds(pid)
  const startedAtMs = clock.monotonic()
  const { status } = await caller.getAs(accept, `${namespace}/pods`)
  if (status !== 200) throw new Error(`a list was answered ${status}`)
  return { ms: clock.monotonic() - startedAtMs, cpuMs: (cpuSeconds(pid) - cpu) * 1000 }
}

function printTimes(name: string, times: readonly ListTime[]): void {
  figure(`${name} (median)`, median(times.map(({ ms }) => ms)), 'ms')
  figure(`${name}: CPU time`, median(times.map(({ cpuMs: processorMs }) => processorMs)), 'ms')
}

/** Measures the first list after a restart, when the server has the pods only as JSON. */
async function listFirst(api: ServedApi): Promise<void> {
  const times = Object.keys(forms).map((): ListTime[] => [])
  let { restart } = api
  for (let round = 0; round < starts; round++)
    for (const [i, accept] of Object.values(forms).entries()) {
      const { caller, pid, ...started } = await restart()
      restart = started.restart
      await caller.request('GET', `${namespace}/pods/pod-0`)
      times[i]?.push(await timeOfList(caller, pid, accept))
    }
  for (const [i, name] of Object.keys(forms).entries()) printTimes(`the first list of ${pods} pods as ${name}`, times[i] ?? [])
}

/** Returns the time from the creation of a CRD until a list of its objects succeeds. */
async function servedAfterMs(caller: Caller, i: number): Promise<number> {
  const { status, body } = await caller.request('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition(i))
  if (status !== 201) throw new Error(`definition ${i} was answered ${status}: ${body().toString()}`)
  const createdAtMs = clock.monotonic()
  while ((await caller.request('GET', `/apis/${group}/v1/things${i}`)).status !== 200) await clock.sleep(1)
  return clock.monotonic() - createdAtMs
}

async function define(caller: Caller, pid: number): Promise<void> {
  const times: number[] = []
  for (let i = 0; i < definitions; i++) times.push(await servedAfterMs(caller, i))
  figure('CRD served after (median)', median(times), 'ms')
  figure('the slowest of the last ten', Math.max(...times.slice(-10)), 'ms')
  figure(`memory with ${definitions} CRDs as well`, rssMiB(pid), 'MiB')
}

async function main(): Promise<void> {
  await withServedApi(async (api) => {
    const { caller, pid } = api
    await listEverything(caller, pid)
    await define(caller, pid)
    const path = `/apis/${group}/v1/namespaces/bench/things7`
    await measure('creates with validation rules', { count: creates, width: callers, pid }, (i) =>
      caller.request('POST', path, thing(7, i)),
    )
    figure('memory at the end', rssMiB(pid), 'MiB')
    await listFirst(api)
  })
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
