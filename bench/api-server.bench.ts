/**
 * Measures creates, reads, lists and watches on a new API server. Its store runs in another process and writes to disk, and the clients
 * run on the same host. Each pod is about 5 KB as stored. PODS sets the size.
 */
import { adminToken } from '../test/support/kubernetes/control-plane.js'
import { Caller } from './http2-caller.js'
import { perSecond } from './load.js'
import { clock, rssMiB, secondsSince, total, until } from './processes.js'
import type { Figures } from './report.js'
import { pod } from './sample-pod.js'
import { compareApiServers, namespace, type ServedApi } from './served-api.js'
import { setting } from './settings.js'

const pods = setting('PODS', 5_000)
const loneCreates = Math.min(300, pods)
const changes = Math.min(1_000, pods)
const callers = 64
const watchers = 50
const lists = 20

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
    labels: await perSecond(lists * 10, 1, () => get('?labelSelector=shard%3Ds3')),
    events: await fanOut(caller, url),
    memory: total([pid, storePid], rssMiB),
  }
}

async function fanOut(caller: Caller, url: string): Promise<number> {
  const { body } = await caller.request('GET', `${namespace}/pods?limit=1`)
  const { resourceVersion } = (JSON.parse(body().toString()) as { metadata: { resourceVersion: string } }).metadata
  const watching = new Caller(url, adminToken, watchers)
  let events = 0
  let resumes = 0
  let finished = 0
  // A server may close a watch that it finds too slow, as upstream's does. The watcher then resumes it, as client-go does.
  const follow = (from: string, missing: number): Promise<void> =>
    watching.watch(`${namespace}/pods?watch=1&resourceVersion=${from}`, {
      onEvents(count) {
        events += count
        missing -= count
        if (missing === 0) finished++
      },
      onEnd(last) {
        if (missing <= 0) return
        resumes++
        follow(last ? resourceVersionOf(last) : from, missing).catch(console.error)
      },
    })
  await Promise.all(Array.from({ length: watchers }, () => follow(resourceVersion, changes)))
  const startedAtMs = clock.monotonic()
  await perSecond(changes, callers, (i) => {
    const patch = JSON.stringify({ metadata: { annotations: { 'example.com/tick': String(i) } } })
    return caller.request('PATCH', `${namespace}/pods/pod-${i}`, patch, 'application/merge-patch+json')
  })
  await until('every watcher has every event', 120_000, async () => finished === watchers)
  const seconds = secondsSince(startedAtMs)
  if (resumes > 0) console.error(`The watchers resumed ${resumes} watches that the server had closed.`)
  watching.close()
  return events / seconds
}

function resourceVersionOf(event: string): string {
  const { type, object } = JSON.parse(event) as { type: string; object: { metadata: { resourceVersion: string } } }
  if (type === 'ERROR') throw new Error(`a watch cannot be resumed: ${event}`)
  return object.metadata.resourceVersion
}

compareApiServers(rows, measure).catch((error: unknown) => {
  console.error(error)
  process.exitCode = 1
})
