import { expect, test } from 'vitest'
import { diagnoseObjects, podWith, timeOf } from '../testdata/fixed-cluster.js'

const nowMs = 86_400_000
const justNowMs = nowMs - 5_000
const condition = (type, more = {}) => ({ type, status: 'False', lastTransitionTime: timeOf(justNowMs), ...more })
const exited = { ready: false, state: { terminated: { exitCode: 1 } } }

function diagnosePod(parts, status) {
  const pod = podWith('till', { startedMs: justNowMs, ...parts })
  return diagnoseObjects(
    [{ ...pod, status: { ...pod.status, conditions: [condition('Ready'), condition('ContainersReady')], ...status } }],
    {},
    nowMs,
  )
}

test('a pod that the scheduler has just rejected makes the verdict inconclusive', async () => {
  const conditions = [condition('PodScheduled', { reason: 'Unschedulable', message: '0/1 nodes are available: 1 Insufficient memory.' })]
  const diagnosis = await diagnosePod({ spec: { nodeName: undefined } }, { phase: 'Pending', conditions, containerStatuses: [] })

  expect(diagnosis).toMatchObject({ verdict: 'inconclusive', causes: [], tooYoung: [{ name: 'till', isFailing: true }] })
  expect(diagnosis.notChecked[0].why).toBe('it is too early to tell whether Pod shop/till will recover')
})

test.each([
  ['is starting', 'healthy', { status: { ready: false } }],
  ['has just crashed', 'inconclusive', { status: exited }],
  ['has just lost its readiness', 'inconclusive', { startedMs: 1, status: { ready: false } }],
])('with a pod that %s, the verdict is %s', async (_, verdict, parts) => {
  expect(await diagnosePod(parts)).toMatchObject({ verdict, causes: [] })
})

const task = { spec: { restartPolicy: 'Never' }, status: exited }
const eviction = { reason: 'Evicted', message: 'The node was low on resource: memory.', conditions: [], containerStatuses: [] }

test.each([
  ['a recent task', task, {}, ['Pod shop/till has failed: container main exited with code 1 (Error)']],
  ['an old task', { ...task, startedMs: 1 }, { conditions: [] }, []],
  ['a shell', { ...task, container: { stdin: true } }, {}, []],
  ['a server that was evicted long ago', { startedMs: 1 }, eviction, ['Node one ran low on memory and evicted pod shop/till']],
])('a Failed pod without a controller: %s', async (_, parts, status, expected) => {
  const { causes } = await diagnosePod(parts, { phase: 'Failed', ...status })

  expect(causes.map(({ cause }) => cause)).toEqual(expected)
})
