import { appendFileSync, copyFileSync, mkdirSync, mkdtempSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { clusterPaths } from '../../home/paths.js'
import { plannedControlPlane } from './create.js'
import { showLogs } from './logs.js'
import type { ProcessCluster } from './process-cluster.js'
import type { ClusterState } from './state.js'

let home: string
let cluster: ProcessCluster
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'quorate-logs-'))
  const paths = clusterPaths(home, 'dev')
  const state = { name: 'dev', store: 'embedded', controlPlanes: [plannedControlPlane(20_000, 0)], workers: [], etcdMembers: [] }
  cluster = { state: state as unknown as ClusterState, paths, processes: undefined as never }
  mkdirSync(paths.run, { recursive: true })
})
afterEach(() => rmSync(home, { recursive: true, force: true }))

function podLog(uid: string, attempt: number): string {
  const dir = join(cluster.paths.node('cp-1'), 'var/log/pods', `kube-system_kube-scheduler-cp-1_${uid}`, 'kube-scheduler')
  mkdirSync(dir, { recursive: true })
  return join(dir, `${attempt}.log`)
}

const line = (text: string) => `2026-11-25T00:00:00.000000000Z stderr F ${text}\n`

async function read(options: { target: string; tail?: number }): Promise<string> {
  let text = ''
  await showLogs(cluster, new VirtualClock(), {
    follow: false,
    tail: undefined,
    signal: new AbortController().signal,
    write: (more: string) => void (text += more),
    ...options,
  })
  return text
}

it("prints a component's newest log without the CRI prefixes", async () => {
  writeFileSync(podLog('a', 0), line('old'))
  utimesSync(podLog('a', 0), 1, 1)
  writeFileSync(podLog('b', 1), line('E1 "naïve"') + line('two'))
  expect(await read({ target: 'kube-scheduler/cp-1' })).toBe('E1 "naïve"\ntwo\n')
  expect(await read({ target: 'kube-scheduler/cp-1', tail: 1 })).toBe('two\n')
})

it('prints the log of a node or a process', async () => {
  writeFileSync(cluster.paths.log('cp-1'), 'from the kubelet\n')
  writeFileSync(cluster.paths.log('store'), 'from the store\n')
  expect(await read({ target: 'kubelet/cp-1' })).toBe('from the kubelet\n')
  expect(await read({ target: 'store' })).toBe('from the store\n')
})

it('reports that there is no log yet', async () => {
  await expect(read({ target: 'kube-scheduler/cp-1' })).rejects.toThrow(/has not written any logs yet/)
})

it('follows new lines and continues with the next container', async () => {
  const clock = new VirtualClock()
  const ending = new AbortController()
  let text = ''
  writeFileSync(podLog('a', 0), line('one'))
  utimesSync(podLog('a', 0), 1, 1)
  const options = { target: 'kube-scheduler/cp-1', follow: true, tail: undefined, signal: ending.signal }
  const following = showLogs(cluster, clock, { ...options, write: (more) => void (text += more) })
  await clock.advance(1_000)
  appendFileSync(podLog('a', 0), line('two'))
  utimesSync(podLog('a', 0), 2, 2)
  await clock.advance(1_000)
  writeFileSync(podLog('a', 1), line('three'))
  await clock.advance(1_000)
  ending.abort()
  await following
  expect(text).toBe('one\ntwo\nthree\n')
})

it.each(['store', 'kube-scheduler/cp-1'])('follows %s across a rotation without losing or repeating a line', async (target) => {
  const clock = new VirtualClock()
  const ending = new AbortController()
  const isProcess = target === 'store'
  const file = isProcess ? cluster.paths.log('store') : podLog('a', 0)
  const format = isProcess ? (text: string) => `${text}\n` : line
  let text = ''
  writeFileSync(file, format('one'))
  const following = showLogs(cluster, clock, {
    target,
    follow: true,
    tail: undefined,
    signal: ending.signal,
    write: (more) => void (text += more),
  })
  await clock.advance(1_000)
  appendFileSync(file, format('two'))
  if (isProcess) copyFileSync(file, `${file}.1`)
  else renameSync(file, `${file}.20260101000000`)
  writeFileSync(file, format('three, longer than the old file'))
  await clock.advance(1_000)
  ending.abort()
  await following
  expect(text).toBe('one\ntwo\nthree, longer than the old file\n')
})
