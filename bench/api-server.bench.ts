/**
 * One API server with its store in a process of its own, on a disk, and callers on the same machine: creates, reads, lists, watches.
 * Pods are some 5 KB as stored.
 *
 * All of it is done twice by the same server: what a process runs for the first time takes its compiler along, which a server that runs
 * for a while has behind it. One start differs from the next by a third in its first creates: of these the median of several starts counts.
 *
 * In brackets is what upstream's server does. Where KUBEBUILDER_ASSETS names a directory with its kube-apiserver and etcd (as setup-envtest
 * leaves them), it is measured in the same run; else the figures are those of kube-apiserver v1.36 with etcd 3.6 on another machine.
 */
import { Caller } from './http2-caller.js'
import { perSecond } from './load.js'
import { clock, figure, median, rssMiB, until } from './processes.js'
import { adminToken, namespace, pod, type Served, type ServedApi, withServedApi } from './served-api.js'

const pods = 5_000
const callers = 64
const watchers = 50
const changes = 1_000
const starts = 7

const recorded = { create: 357, creates: 1_022, reads: 3_341, lists: 3, labels: 42, events: 21_840, rss: 790 }
type Figures = typeof recorded
/** Just started, and later. */
type Rounds = readonly [Figures, Figures]

const createPod = (caller: Caller) => (i: number) => caller.request('POST', `${namespace}/pods`, pod(i))
const loneCreates = ({ caller }: ServedApi) => perSecond(300, 1, (i) => createPod(caller)(900_000 + i))

async function measure(api: ServedApi): Promise<Figures> {
  const { caller, url, pid } = api
  const get = (query: string) => () => caller.request('GET', `${namespace}/pods${query}`)
  const rounds = async (query: string) => {
    const rates: number[] = []
    for (let round = 0; round < 10; round++) rates.push(await perSecond(1, 1, get(query)))
    return median(rates)
  }
  return {
    create: await loneCreates(api),
    creates: await perSecond(pods, callers, createPod(caller)),
    reads: await perSecond(pods * 3, callers, (i) => get(`/pod-${i % pods}`)()),
    lists: await rounds('?resourceVersion=0'),
    labels: await rounds('?labelSelector=shard%3Ds3'),
    events: await fanOut(caller, url),
    rss: rssMiB(pid),
  }
}

function show(found: Figures, real: Figures): void {
  figure('creates by 1 caller', found.create, '/s', real.create)
  figure(`creates by ${callers} callers`, found.creates, '/s', real.creates)
  figure(`reads by ${callers} callers`, found.reads, '/s', real.reads)
  figure('lists of all pods from the cache', found.lists, '/s', real.lists)
  figure('lists of a label (250 pods)', found.labels, '/s', real.labels)
  figure(`watch fan-out to ${watchers} watchers`, found.events, 'events/s', real.events)
  figure('memory of the API server', found.rss, 'MiB', real.rss)
}

async function fanOut(caller: Caller, url: string): Promise<number> {
  const { body } = await caller.request('GET', `${namespace}/pods?limit=1`)
  const { resourceVersion } = (JSON.parse(body().toString()) as { metadata: { resourceVersion: string } }).metadata
  const watching = new Caller(url, adminToken, watchers)
  const seen = Array.from({ length: watchers }, () => 0)
  const open = new Set(seen.keys())
  const path = `${namespace}/pods?watch=1&resourceVersion=${resourceVersion}`
  await Promise.all(
    seen.map((_, i) =>
      watching.watch(
        path,
        (count) => {
          seen[i] = (seen[i] ?? 0) + count
        },
        () => open.delete(i),
      ),
    ),
  )
  const startedAtMs = clock.monotonic()
  await perSecond(changes, callers, (i) => {
    const patch = JSON.stringify({ metadata: { annotations: { 'example.com/tick': String(i) } } })
    return caller.request('PATCH', `${namespace}/pods/pod-${i}`, patch, 'application/merge-patch+json')
  })
  // A server may end watches that it finds too slow: upstream's does.
  await until('every watcher has every event', 30_000, async () => [...open].every((i) => (seen[i] ?? 0) >= changes))
  const seconds = (clock.monotonic() - startedAtMs) / 1000
  if (open.size < watchers)
    console.log(`${watchers - open.size} of ${watchers} watches were ended by the server, their later events are missing`)
  watching.close()
  return seen.reduce((sum, count) => sum + count, 0) / seconds
}

async function measureTwice(served: Served): Promise<Rounds> {
  const rounds: Figures[] = []
  await withServedApi(async (api) => {
    if (!served.assets) figure('API server ready after', api.readyMs, 'ms')
    rounds.push(await measure(api))
    await api.caller.request('DELETE', `${namespace}/pods?gracePeriodSeconds=0`)
    rounds.push(await measure(api))
  }, served)
  return rounds as unknown as Rounds
}

/** The median of several starts of each, in turn: the machine's speed changes for all alike. */
async function firstLoneCreates(servers: readonly Served[]): Promise<number[]> {
  const rates = servers.map((): number[] => [])
  for (let start = 0; start < starts; start++) {
    for (const [i, served] of servers.entries()) {
      await withServedApi(async (api) => {
        rates[i]?.push(await loneCreates(api))
      }, served)
    }
  }
  return rates.map(median)
}

async function main(): Promise<void> {
  const assets = process.env.KUBEBUILDER_ASSETS
  const [create = 0, realCreate = recorded.create] = await firstLoneCreates(assets ? [{}, { assets }] : [{}])
  const [realAtFirst, realLater] = assets ? await measureTwice({ assets }) : [recorded, recorded]
  const [atFirst, later] = await measureTwice({})
  console.log('-- just started')
  show({ ...atFirst, create }, { ...realAtFirst, create: realCreate })
  console.log('-- the same process, later')
  show(later, realLater)
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
