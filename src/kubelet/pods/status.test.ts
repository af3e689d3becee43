import { describe, expect, test } from 'vitest'
import type { Container, Pod, PodStatus } from '../../api/types/core-v1.js'
import type { RuntimeContainer, RuntimePod } from '../runtime.js'
import { jsonEqual } from './equal.js'
import { generatePodStatus, type StatusInput } from './status.js'
import { statusPatch } from './status-patch.js'

const nowMs = Date.UTC(2026, 0, 1)
const probes = { started: () => true, ready: ({ state }: RuntimeContainer) => state === 'running', alive: () => true }
const container = (name: string): Container => ({ name, image: name })
const podOf = (names: string[], more: Partial<Pod['spec']> = {}): Pod => ({
  metadata: { name: 'p', uid: 'u', generation: 1 },
  spec: { containers: names.map(container), ...more },
})
const state = (name: string, of: Partial<RuntimeContainer> = {}): RuntimeContainer => ({
  name,
  id: `sim://${name}`,
  image: name,
  imageId: name,
  attempt: 0,
  state: 'running',
  startedAtMs: nowMs,
  ...of,
})
const exited = (name: string, exitCode: number) => state(name, { state: 'exited', exitCode, finishedAtMs: nowMs })

function statusWith(pod: Pod, states: RuntimeContainer[] | undefined, more: Partial<StatusInput> = {}): PodStatus {
  const runtime: RuntimePod | undefined = states && { uid: 'u', namespace: 'n', name: 'p', ips: ['10.0.0.1'], containers: states }
  return generatePodStatus({
    pod,
    old: {},
    runtime,
    probes,
    waiting: new Map(),
    podFailure: undefined,
    ending: false,
    hostIps: ['172.18.0.2'],
    nowMs,
    ...more,
  })
}

const conditions = (status: PodStatus) =>
  Object.fromEntries((status.conditions ?? []).map(({ type, status: is, reason }) => [type, reason ? `${is} ${reason}` : is]))

describe('the status of a pod', () => {
  test('is Pending with ContainerCreating before the sandbox exists', () => {
    const status = statusWith(podOf(['a']), undefined)
    expect(status.phase).toBe('Pending')
    expect(status.containerStatuses?.[0]?.state).toEqual({ waiting: { reason: 'ContainerCreating' } })
    expect(conditions(status)).toMatchObject({ PodReadyToStartContainers: 'False', Ready: 'False ContainersNotReady', Initialized: 'True' })
  })

  test('is Ready with addresses and a start time when running', () => {
    const status = statusWith(podOf(['a']), [state('a')])
    expect(status).toMatchObject({ phase: 'Running', podIP: '10.0.0.1', hostIP: '172.18.0.2', startTime: '2026-01-01T00:00:00Z' })
    expect(conditions(status)).toEqual({
      PodReadyToStartContainers: 'True',
      Initialized: 'True',
      Ready: 'True',
      ContainersReady: 'True',
      PodScheduled: 'True',
    })
  })

  test('stays Pending while one of two containers has not started', () => {
    expect(statusWith(podOf(['a', 'b']), [state('a')]).phase).toBe('Pending')
  })

  test('is Succeeded if every exit code is 0, and Failed otherwise', () => {
    const never = { restartPolicy: 'Never' as const }
    expect(statusWith(podOf(['a', 'b'], never), [exited('a', 0), exited('b', 0)]).phase).toBe('Succeeded')
    expect(statusWith(podOf(['a', 'b'], never), [exited('a', 0), exited('b', 1)]).phase).toBe('Failed')
    expect(conditions(statusWith(podOf(['a'], never), [exited('a', 0)]))).toMatchObject({
      Ready: 'False PodCompleted',
      PodReadyToStartContainers: 'False',
    })
  })

  test('shows CrashLoopBackOff and the last state before a restart', () => {
    const waiting = new Map([['a', { reason: 'CrashLoopBackOff', message: 'back-off 10s' }]])
    const status = statusWith(podOf(['a']), [exited('a', 1)], { waiting })
    expect(status.phase).toBe('Running')
    expect(status.containerStatuses?.[0]).toMatchObject({
      state: { waiting: { reason: 'CrashLoopBackOff' } },
      lastState: { terminated: { exitCode: 1, reason: 'Error' } },
    })
  })

  test('becomes terminal only after the last container exits, and stays terminal', () => {
    const podFailure = { reason: 'DeadlineExceeded', message: 'too long' }
    const input = { podFailure, ending: true, old: { phase: 'Running' as const } }
    expect(statusWith(podOf(['a']), [state('a')], input)).toMatchObject({ phase: 'Running', reason: 'DeadlineExceeded' })
    expect(statusWith(podOf(['a']), [exited('a', 143)], input).phase).toBe('Failed')
    expect(statusWith(podOf(['a']), [state('a')], { old: { phase: 'Failed' } }).phase).toBe('Failed')
  })

  test('shows ContainerStatusUnknown after deletion only for a container that was due to start', () => {
    const pod = podOf(['main'], { initContainers: ['first', 'second'].map(container) })
    const reasons = (states: RuntimeContainer[] | undefined) => {
      const { initContainerStatuses = [], containerStatuses = [] } = statusWith(pod, states, { ending: true })
      return [...initContainerStatuses, ...containerStatuses].map(({ state: is }) => is?.waiting?.reason ?? is?.terminated?.reason)
    }
    expect(reasons(undefined)).toEqual(['ContainerStatusUnknown', 'PodInitializing', 'PodInitializing'])
    expect(reasons([exited('first', 1)])).toEqual(['Error', 'PodInitializing', 'PodInitializing'])
    expect(reasons([exited('first', 0), exited('second', 0)])).toEqual(['Completed', 'Completed', 'ContainerStatusUnknown'])
  })

  test('sets observedGeneration on PodScheduled and keeps its time', () => {
    const scheduled = { type: 'PodScheduled', status: 'True' as const, lastTransitionTime: '2025-12-31T23:59:59Z' }
    const { conditions: told } = statusWith(podOf(['a']), undefined, { old: { conditions: [scheduled] } })
    expect(told?.find(({ type }) => type === 'PodScheduled')).toEqual({ ...scheduled, observedGeneration: 1 })
  })

  test('Ready waits for readiness gates (KEP-580)', () => {
    const pod = podOf(['a'], { readinessGates: [{ conditionType: 'example.com/gate' }] })
    expect(conditions(statusWith(pod, [state('a')])).Ready).toBe('False ReadinessGatesNotReady')
    const old: PodStatus = { conditions: [{ type: 'example.com/gate', status: 'True' }] }
    expect(conditions(statusWith(pod, [state('a')], { old })).Ready).toBe('True')
  })

  test("keeps lastTransitionTime while a condition's status is unchanged", () => {
    const old = statusWith(podOf(['a']), [state('a')])
    const later = statusWith(podOf(['a']), [state('a')], { old, nowMs: nowMs + 60_000 })
    expect(later.conditions).toEqual(old.conditions)
    expect(statusPatch('u', old, later)).toBeUndefined()
  })
})

test('a patch has only changed fields, and removes an obsolete reason', () => {
  const old = statusWith(podOf(['a']), undefined)
  const patch = statusPatch('u', old, statusWith(podOf(['a']), [state('a')])) as unknown as { status: PodStatus; metadata: object }
  expect(patch.metadata).toEqual({ uid: 'u' })
  expect(Object.keys(patch.status).sort()).toEqual(['conditions', 'containerStatuses', 'phase', 'podIP', 'podIPs'])
  expect(patch.status.conditions?.find(({ type }) => type === 'Ready')).toMatchObject({ status: 'True', reason: null, message: null })
})

test('empty values equal absent ones', () => {
  expect(jsonEqual({ name: 'a', lastState: {}, list: [] }, { name: 'a' })).toBe(true)
  expect(jsonEqual({ name: 'a', lastState: {} }, { name: 'a', lastState: { running: { startedAt: 't' } } })).toBe(false)
  expect(jsonEqual({ a: 0 }, {})).toBe(false)
})
