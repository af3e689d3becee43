/**
 * Measures creates, reads, lists and watches on a new API server. Its store runs in another process and writes to disk, and the clients
 * run on the same host. Each pod is about 5 KB as stored. PODS sets the size.
 */
import { adminToken } from '../test/upstream/control-plane.js'
import { upstreamApi } from './commands.js'
import { compare, type Figures } from './comparison.js'
import { Caller } from './http2-caller.js'
import { perSecond } from './load.js'
import { clock, rssMiB, secondsSince, total, until } from './processes.js'
import { pod } from './sample-pod.js'
import { namespace, type ServedApi, withServedApi } from './served-api.js'
import { setting } from './settings.js'

const pods = setting('PODS', 5_000)
const loneCreates = Math.min(300, pods)
const changes = Math.min(1_000, pods)
const callers = 64
const watchers = 50
const lists = 10

const rows = {
  ready: ['API server ready', 's'],
  create: ['creates by 1 client', '/s'],
  creates: [`creates by ${callers} clients`, '/s'],
  reads: [`reads by ${callers} clients`, '/s'],
  lists: [`lists of all ${loneCreates + pods} pods`, '/s'],
  labels: ['lists of one pod in 20 by label', '/s'],
  events: [`watch events to ${watchers} watchers`, '/s'],
  memory: ['memory of the API server and the store', 'MiB'],
} as const

async function measure({ caller, url, pid, storePid, readySeconds }: ServedApi): Promise<Figures<keyof typeof rows>> {
  const create = (i: number) => caller.request('POST', `${namespace}/pods`, pod(i))
  const get = (suffix: string) => caller.request('GET', `${namespace}/pods${suffix}`)
  return {
    ready: readySeconds,
    create: await perSecond(loneCreates, 1, (i) => create(900_000 + i)),
    creates: await perSecond(pods, callers, create),
    reads: await perSecond(pods * 3, callers, (i) => get(`/pod-${i % pods}`)),
    lists: await perSecond(lists, 1, () => get('?resourceVersion=0')),
    labels: await perSecond(lists, 1, () => get('?labelSelector=shard%3Ds3')),
    events: await fanOut(caller, url),
    memory: total([pid, storePid], rssMiB),
  }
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
  // A server may close watches that it finds too slow, as upstream's does.
  await until('every watcher has every event', 120_000, async () => [...open].every((i) => (seen[i] ?? 0) >= changes))
  const seconds = secondsSince(startedAtMs)
  if (open.size < watchers)
    console.log(`${watchers - open.size} of ${watchers} watches were closed by the server, so their later events are not counted`)
  watching.close()
  return seen.reduce((sum, count) => sum + count, 0) / seconds
}

async function main(): Promise<void> {
  const upstream = upstreamApi()
  await compare(rows, () => withServedApi(measure), upstream && (() => withServedApi(measure, upstream)))
}

main().catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
