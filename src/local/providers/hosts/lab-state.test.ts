import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { makeDirectory, writeFileAtomically } from '../../../base/node/files.js'
import { realClock } from '../../../base/real-clock.js'
import type { LocalContext } from '../../context.js'
import { clusterPaths } from '../../home/paths.js'
import { thisPlatform } from '../../home/platform.js'
import { listClusters } from '../../list.js'
import { openProcessCluster } from '../processes/process-cluster.js'
import { virtualIpOf } from './addresses.js'
import { isApiOnNode } from './drivers/containers/internal-api.js'
import { driverOf, fabricDirectory, isLab, ownerFile, planHosts, readLabState } from './lab-state.js'
import { Lab, openLab } from './lab.js'
import { parseLabTarget } from './targets.js'

const fixture = readFileSync(join(import.meta.dirname, 'testdata/cluster-format-2.json'), 'utf8')
const withCode = (code: string) => expect.objectContaining({ code })

let context: LocalContext
beforeEach(() => {
  const launcher = { node: process.execPath, entry: join(import.meta.dirname, '../../../../bin/quorate.js') }
  const home = mkdtempSync(join(tmpdir(), 'quorate-lab-'))
  context = { home, platform: thisPlatform(), clock: realClock(), launcher, kubeconfigVariable: undefined }
})
afterEach(() => rmSync(context.home, { recursive: true, force: true }))

function save(text: string) {
  const paths = clusterPaths(context.home, 'lab')
  writeFileAtomically(paths.state, text)
  return paths
}

it('opens a cluster.json of format 2, and gives its hosts the addresses that their certificates have', async () => {
  const lab = new Lab(context, readLabState(save(fixture), 'lab'))
  expect(lab.hosts().map(({ name, ip }) => `${name} ${ip}`)).toEqual([
    'cp-1 10.89.0.11',
    'cp-2 10.89.0.12',
    'cp-3 10.89.0.13',
    'worker-1 10.89.0.21',
    'worker-2 10.89.0.22',
  ])
  expect(await listClusters(context)).toMatchObject([
    {
      name: 'lab',
      state: 'Down',
      distribution: 'quorate',
      controlPlanes: 3,
      workers: 2,
      store: 'stacked',
      server: 'https://127.0.0.1:29700',
    },
  ])
})

it('opens a cluster.json of format 3 without root, with the addresses that its certificates have', () => {
  save(readFileSync(join(import.meta.dirname, 'testdata/cluster-format-3.json'), 'utf8'))
  const lab = openLab(context, 'lab')
  expect(driverOf(lab.state)).toBe('docker')
  expect(lab.hosts().map(({ name, ip }) => `${name} ${ip}`)).toEqual(['cp-1 10.89.49.11', 'worker-1 10.89.49.21'])
  expect(virtualIpOf(lab.state)).toBe('10.89.49.5')
})

it('opens a cluster.json of format 4, and never takes its containers for namespaces', () => {
  const paths = save(readFileSync(join(import.meta.dirname, 'testdata/cluster-format-4.json'), 'utf8'))
  const { state } = openLab(context, 'lab')
  expect([driverOf(state), state.settings?.compact]).toEqual(['docker', true])

  save(JSON.stringify({ ...state, containers: undefined }))
  expect(driverOf(readLabState(paths, 'lab'))).toBe('namespaces')
  writeFileAtomically(ownerFile(paths), '{}')
  expect(() => readLabState(paths, 'lab')).toThrow(withCode('StateDamaged'))
})

it('opens a cluster.json of format 5, whose node publishes the API', () => {
  save(readFileSync(join(import.meta.dirname, 'testdata/cluster-format-5.json'), 'utf8'))
  const lab = openLab(context, 'lab')
  expect([lab.host('cp-1').ip, virtualIpOf(lab.state), isApiOnNode(lab.state)]).toEqual(['198.19.30.11', '198.19.30.5', true])
})

it('points commands that cannot act on a lab to quorate ssh', () => {
  save(fixture)
  expect(() => openProcessCluster(context, 'lab')).toThrow(
    expect.objectContaining({ code: 'NotSupported', remedy: expect.stringContaining('quorate ssh cp-1 -c lab') }),
  )
})

it.each([
  ['{"version": 2, "runt', 'StateDamaged'],
  ['{"version": 2, "runtime": "hosts"}', 'StateDamaged'],
  ['{"version": 3, "runtime": "hosts", "hosts": []}', 'StateDamaged'],
  ['{"version": 4, "runtime": "hosts", "hosts": [], "containers": {}}', 'StateDamaged'],
  ['{"version": 5, "runtime": "hosts", "hosts": []}', 'StateDamaged'],
  ['{"version": 6}', 'StateTooNew'],
])('recognizes a lab whose state file is %s', (text, code) => {
  const paths = save(text)
  makeDirectory(fabricDirectory(paths))
  expect(isLab(paths)).toBe(true)
  expect(() => readLabState(paths, 'lab')).toThrow(withCode(code))
})

it('reuses the lowest free host numbers, up to the limit', () => {
  const workers = planHosts([], 'worker', 3).filter(({ name }) => name !== 'worker-2')
  expect(planHosts(workers, 'worker', 2).map(({ name }) => name)).toEqual(['worker-2', 'worker-4'])
  expect(() => planHosts(workers, 'worker', 19)).toThrow('at most 20 workers')
})

it('accepts only the components that a node has', () => {
  const state = readLabState(save(fixture), 'lab')
  expect(parseLabTarget(state, 'etcd/cp-2')).toEqual({ kind: 'container', node: 'cp-2', name: 'etcd' })
  expect(parseLabTarget(state, 'kubelet/worker-1')).toEqual({ kind: 'service', node: 'worker-1', name: 'kubelet' })
  for (const text of ['etcd/worker-1', 'kubelet/cp-4', 'kubelet/cp-1/x', 'lb', '../cp-1'])
    expect(() => parseLabTarget(state, text), text).toThrow(withCode('TargetUnknown'))
})
