import { describe, expect, it } from 'vitest'
import type { Node, Pod, PodSpec } from '../../../api/types/core-v1.js'
import { PodInfo } from '../../cache/pod-info.js'
import { TestCluster } from '../../testdata/cluster.js'
import { node, pod } from '../../testdata/scheduler.js'
import { evaluateResize } from './evaluate.js'
import { awaitsResizeEvaluation, evaluationCompleted } from './resize-state.js'

const deferred = { type: 'PodResizePending', status: 'True', reason: 'Deferred' }
const low = pod('low', { priority: 1, requests: { cpu: '2' } })

/** Returns a pod that holds one CPU and waits for `cpu`. */
function growing(name: string, cpu: string, spec: Partial<PodSpec> = {}): Pod {
  const container = { name: 'main', image: 'app', imageID: '', ready: true, restartCount: 0, allocatedResources: { cpu: '1' } }
  return {
    ...pod(name, { nodeName: 'a', priority: 10, requests: { cpu }, ...spec }, { generation: 2 }),
    status: { conditions: [deferred], containerStatuses: [container] },
  }
}

/** Evaluates the resize on a node with four CPUs, and checks that the cache is unchanged. */
function evaluate(resized: Pod, others: readonly Pod[], spec: Node['spec'] = {}): { message: string; victims: string[] } | undefined {
  const cluster = new TestCluster([node('a', { spec }), node('b')])
  for (const each of [resized, ...others]) cluster.runs('a', each)
  const { cycle, snapshot, profile } = cluster
  const state = () => [snapshot.nodes.cpu.requested[0], ...(snapshot.nodes.pods[0] ?? [])]
  const before = state()
  const found = evaluateResize({ cycle, snapshot, pod: new PodInfo(resized), budgets: [] }, profile, 0)
  expect(state()).toEqual(before)
  return found && { message: found.message, victims: found.victims.map(({ name }) => name) }
}

describe('a deferred resize', () => {
  it('counts its pod once, and ignores taints and cordons', () => {
    expect(evaluate(growing('p', '2'), [low], { unschedulable: true, taints: [{ key: 'k', effect: 'NoSchedule' }] })).toBeUndefined()
  })

  it('preempts only as many pods of lower priority as it needs', () => {
    expect(evaluate(growing('p', '3'), [low, pod('small', { priority: 0, requests: { cpu: '1' } })])).toEqual({
      message:
        '0/1 nodes are available: 1 Insufficient cpu. preemption: found potential victims for pod resize on node a, preempting 1 victims',
      victims: ['low'],
    })
  })

  it('counts other deferred resizes with the resources that they hold', () => {
    expect(evaluate(growing('p', '3'), [growing('other', '4', { priority: 1 })])).toBeUndefined()
    expect(evaluate(growing('p', '4'), [growing('other', '4', { priority: 1 })])?.victims).toEqual(['other'])
  })

  it('counts a deferred pod-level resize with the resources that it holds', () => {
    const other = {
      ...pod('other', { resources: { requests: { cpu: '4' } } }),
      status: { conditions: [deferred], allocatedResources: { cpu: '1' } },
    }
    expect(evaluate(growing('p', '3'), [other])).toBeUndefined()
    expect(evaluate(growing('p', '4'), [other])?.victims).toEqual(['other'])
  })

  const leaving = {
    ...pod('leaving', { priority: 0, requests: { cpu: '1' } }, { deletionTimestamp: '2026-01-01T00:00:00Z' }),
    status: { conditions: [{ type: 'DisruptionTarget', status: 'True', reason: 'PreemptionByScheduler' }] },
  }
  it.each<[string, Pod, Pod[], Node['spec']]>([
    ['not eligible due to preemptionPolicy=Never', growing('p', '3', { preemptionPolicy: 'Never' }), [low], {}],
    ['not eligible due to a terminating pod on the assigned node', growing('p', '3'), [low, leaving], {}],
    ['1 No preemption victims found for pod resize', growing('p', '3', { priority: 1 }), [low], {}],
    ['1 Preemption is not helpful for pod resize', growing('p', '5'), [low], {}],
    [
      '1 node had resize preemption disabled',
      growing('p', '3'),
      [low],
      { podPreemptionPolicy: { disableResizePreemption: ['example.com/scaler'] } },
    ],
  ])('preempts nothing: %s', (reason, resized, others, spec) => {
    expect(evaluate(resized, others, spec)).toEqual({ message: expect.stringContaining(reason), victims: [] })
  })

  it('does not wait for a preempted pod of the same priority', () => {
    const equal = { ...leaving, spec: { ...leaving.spec, priority: 10 } }
    expect(evaluate(growing('p', '3'), [low, equal])?.victims).toEqual(['low'])
  })

  it('awaits an evaluation until one is reported for its generation', () => {
    const evaluatedAt = (observedGeneration: number) => ({
      ...growing('p', '2'),
      status: { conditions: [deferred, { ...evaluationCompleted, observedGeneration }] },
    })
    expect([growing('p', '2'), evaluatedAt(1), evaluatedAt(2), low].map(awaitsResizeEvaluation)).toEqual([true, true, false, false])
  })
})
