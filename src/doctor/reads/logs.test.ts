import { expect, test } from 'vitest'
import type { Pod } from '../../api/types/core-v1.js'
import { ConnectionError, type TransportRequest } from '../../client/client.js'
import type { Reply } from './reply.js'
import { clientOver } from '../bundle/replies.js'
import { linesOf, workloadLogs } from '../checks/application/workload-logs.js'
import { type ClusterViewOptions, viewCluster } from './cluster-view.js'
import { takeSnapshot } from '../snapshot/snapshot.js'
import { inFlightMax, pingPath } from './reader.js'

function podOf(name: string, { namespace = 'shop', nodeName = 'a', restartCount = 0, owner = name, address = '' } = {}): Pod {
  return {
    metadata: {
      name,
      namespace,
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: owner, uid: owner, controller: true }],
    },
    spec: { nodeName, containers: [{ name: 'main', args: [address] }] },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'True' }],
      containerStatuses: [{ name: 'main', image: '', imageID: '', ready: true, restartCount }],
    },
  }
}

const many = (length: number, fields?: Parameters<typeof podOf>[1]): Pod[] => Array.from({ length }, (_, at) => podOf(`idle-${at}`, fields))
const started = (): Reply => ({ status: 200, text: 'started' })

/** `respond` serves the logs and the pings, and returns undefined for silence. */
async function read(pods: Pod[], respond: (request: TransportRequest) => Reply | undefined, options: Partial<ClusterViewOptions> = {}) {
  const lists: Record<string, object[]> = {
    pods,
    services: [{ metadata: { name: 'db', namespace: 'data' } }],
    nodes: [{ metadata: { name: 'fake' } }],
  }
  const load = { logs: 0, inFlight: 0, peak: 0 }
  const client = clientOver(async (request) => {
    const [, resource] = /(\w+s)(?:\?limit=|$)/.exec(request.path) ?? []
    if (resource) return { status: 200, json: { metadata: {}, items: lists[resource] ?? [] } }
    if (request.path !== pingPath) load.logs++
    load.peak = Math.max(load.peak, ++load.inFlight)
    await new Promise(setImmediate)
    load.inFlight--
    return respond(request) ?? Promise.reject(new ConnectionError('no response'))
  })
  const cluster = await takeSnapshot(viewCluster(client, { nowMs: 0, ...options }))
  const logs = new Map((await workloadLogs(cluster)).map((each) => [each.pods[0].metadata.name, linesOf(each)]))
  return { ...cluster, logs, load }
}

test('the logs of 1,000 workloads are all read, a few at a time', async () => {
  expect(await read(many(1_000), started)).toMatchObject({ unseen: [], skipped: [], load: { logs: 1_000, peak: inFlightMax } })
})

test('a sample prefers pods that have restarted and is reported, and --complete lifts it', async () => {
  const pods = [...many(2_000), podOf('pay', { restartCount: 1 })]
  const { logs, unseen } = await read(pods, started)
  expect(logs.get('pay')).toEqual(['started'])
  expect(unseen).toMatchObject([{ why: 'only the logs of 2000 of 2001 ready workloads were read' }])
  expect(await read(pods, started, { isComplete: true })).toMatchObject({ unseen: [], load: { logs: 2_001 } })
})

test('with a namespace, the sample covers it and its dependencies', async () => {
  const pods = [...many(300, { namespace: 'other' }), podOf('pay', { address: 'pg://db.data:5432' }), podOf('db', { namespace: 'data' })]
  const { logs, unseen, skipped } = await read(pods, started, { namespace: 'shop' })
  expect([logs.get('pay'), logs.get('db'), unseen]).toEqual([['started'], ['started'], []])
  expect(skipped).toMatchObject([{ why: expect.stringContaining('102 pods') }])
})

test('neither a finished replica nor a quiet one hides the errors of another', async () => {
  const pods: Pod[] = [{ ...podOf('old', { owner: 'pay' }), status: { phase: 'Succeeded' } }, ...many(2, { owner: 'pay' })]
  const { logs } = await read(pods, ({ path }) => (path.includes('idle-1') ? { status: 200, text: 'ERROR no database' } : started()))
  expect([...logs]).toEqual([['idle-1', ['ERROR no database']]])
})

test('a silent kubelet costs two timeouts, and loses only its own logs', async () => {
  const { logs, load, failedReads } = await read([...many(100), podOf('pay', { nodeName: 'b' })], ({ path }) =>
    path.includes('idle') ? undefined : started(),
  )
  expect([logs.get('pay'), load.logs, failedReads.length]).toEqual([['started'], 3, 100])
})

test('a kubelet gets more time if the API server is slow too', async () => {
  const { logs, failedReads } = await read(many(1), ({ timeoutMs = 0 }) => (timeoutMs > 8_000 ? started() : undefined))
  expect([logs.get('idle-0'), failedReads]).toEqual([['started'], []])
})

test('long lines do not cut off the end of a log', async () => {
  const { logs } = await read(many(1), ({ path }) => {
    const query = new URLSearchParams(path)
    const tail = `${`${'x '.repeat(2_000)}\n`.repeat(Number(query.get('tailLines')) - 1)}last`
    return { status: 200, text: tail.slice(0, Number(query.get('limitBytes'))) }
  })
  expect(logs.get('idle-0')?.at(-1)).toBe('last')
})

test.each([
  [400, {}, []],
  [404, {}, []],
  [500, { nodeName: 'fake' }, []],
  [403, {}, [{ isExcused: true }]],
  [500, { namespace: 'other' }, [{ isExcused: true }]],
  [500, {}, [{ isExcused: false }]],
  [429, {}, [{ isExcused: false }]],
])('status %d for the log of a pod with %j is recorded as %j', async (status, fields, failedReads) => {
  expect(await read(many(1, fields), () => ({ status, text: '' }), { namespace: 'shop' })).toMatchObject({ failedReads })
})

test.each([
  { length: 150, requests: 2, hasError: true, isUnseen: false },
  { length: 600, requests: 3, hasError: true, isUnseen: false },
  { length: 40_000, requests: 4, hasError: false, isUnseen: true },
])('lines of $length bytes take $requests requests', async ({ length, requests, hasError, isUnseen }) => {
  const lines = Array.from(
    { length: 2_000 },
    (_, at) => `${new Date(1e6 + at).toISOString()} ${at === 1_900 ? 'ERROR recent' : 'm'.repeat(length)}\n`,
  )
  const respond = ({ path }: TransportRequest): Reply => {
    const query = new URL(path, 'https://a.invalid').searchParams
    const tail = lines.slice(-Number(query.get('tailLines'))).join('')
    return { status: 200, text: tail.slice(0, Number(query.get('limitBytes'))) }
  }
  const { logOf, load, unseen } = await read([podOf('web')], respond)
  const { entries } = await logOf(podOf('web'), 'main')
  expect([load.logs, JSON.stringify(entries).includes('ERROR recent'), unseen.length > 0]).toEqual([requests, hasError, isUnseen])
})
