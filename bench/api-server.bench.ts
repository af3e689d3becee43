/**
 * Measures creates, reads, lists and watches on one API server. Its store runs in another process and writes to disk, and the clients run
 * on the same host. Each pod is about 5 KB as stored.
 *
 * Each server does the work twice, because V8 is still compiling during the first round. The first creates vary widely between starts, so
 * their figure is the median of several starts.
 *
 * If KUBEBUILDER_ASSETS names a directory that contains the upstream kube-apiserver and etcd, they are measured in the same run.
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

type Figures = Readonly<Record<'create' | 'creates' | 'reads' | 'lists' | 'labels' | 'events' | 'rss', number>>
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

function show(found: Figures, peer: Figures | undefined): void {
  figure('creates by 1 client', found.create, '/s', peer?.create)
  figure(`creates by ${callers} clients`, found.creates, '/s', peer?.creates)
  figure(`reads by ${callers} clients`, found.reads, '/s', peer?.reads)
  figure('lists of all pods from the cache', found.lists, '/s', peer?.lists)
  figure('lists of a label (250 pods)', found.labels, '/s', peer?.labels)
  figure(`watch fan-out to ${watchers} watchers`, found.events, 'events/s', peer?.events)
  figure('memory of the API server', found.rss, 'MiB', peer?.rss)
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
    console.log(`${watchers - open.size} of ${watchers} watches were closed by the server, so their later events are not counted`)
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
  if (!assets) console.log('Set KUBEBUILDER_ASSETS to a directory with kube-apiserver and etcd to compare with them.')
  const [create = 0, peerCreate = 0] = await firstLoneCreates(assets ? [{}, { assets }] : [{}])
  const peer = assets ? await measureTwice({ assets }) : undefined
  const [cold, warm] = await measureTwice({})
  console.log('-- first round, right after the start')
  show({ ...cold, create }, peer && { ...peer[0], create: peerCreate })
  console.log('-- second round, in the same process')
  show(warm, peer?.[1])
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
