import { describe, expect, it } from 'vitest'
import type { UnknownObject } from '../object.js'
import { autoscalerFromV2, autoscalerToV2, dropRoundTripAnnotations } from './horizontal-pod-autoscaler.js'

const target = { maxReplicas: 5, scaleTargetRef: { kind: 'Deployment', name: 'web' } }
const v1 = (more: object, annotations?: Record<string, string>) =>
  ({ metadata: { name: 'web', ...(annotations ? { annotations } : {}) }, spec: target, ...more }) as unknown as UnknownObject

describe('an autoscaler of autoscaling/v1', () => {
  it('round-trips the current CPU utilization', () => {
    const status = { currentReplicas: 2, desiredReplicas: 3, currentCPUUtilizationPercentage: 40 }
    const stored = autoscalerToV2(v1({ status }))
    expect(stored).toMatchObject({
      status: { currentMetrics: [{ type: 'Resource', resource: { name: 'cpu', current: { averageUtilization: 40 } } }] },
    })
    expect(autoscalerFromV2(stored)['status']).toEqual(status)
  })

  it('round-trips the current metrics of objects and containers', () => {
    const currentMetrics = [
      { type: 'Object', object: { describedObject: target.scaleTargetRef, metric: { name: 'hits' }, current: { value: '7' } } },
      { type: 'ContainerResource', containerResource: { name: 'cpu', container: 'app', current: { averageValue: '5m' } } },
    ]
    const stored = { metadata: { name: 'web' }, spec: target, status: { desiredReplicas: 1, currentMetrics } }
    expect(autoscalerToV2(autoscalerFromV2(structuredClone(stored)))).toMatchObject({ status: { currentMetrics } })
  })

  const v2 = (metrics: object[], status: object = {}) => ({ metadata: { name: 'web' }, spec: { ...target, metrics }, status })

  it('shows the first CPU target and the last CPU utilization', () => {
    const cpu = (member: string, averageUtilization: number) => ({
      type: 'Resource',
      resource: { name: 'cpu', [member]: { averageUtilization } },
    })
    const shown = autoscalerFromV2(v2([cpu('target', 10), cpu('target', 20)], { currentMetrics: [cpu('current', 30), cpu('current', 40)] }))
    expect(shown).toMatchObject({ spec: { targetCPUUtilizationPercentage: 10 }, status: { currentCPUUtilizationPercentage: 40 } })
    expect(shown.metadata.annotations?.['autoscaling.alpha.kubernetes.io/metrics']).toBeUndefined()
  })

  it('round-trips targets with two values, and the generation of a condition', () => {
    const [metric, values] = [{ name: 'hits' }, { value: '1', averageValue: '2' }]
    const metrics = [
      { type: 'Object', object: { describedObject: target.scaleTargetRef, metric, target: { type: 'AverageValue', ...values } } },
      { type: 'External', external: { metric, target: { type: 'Value', ...values } } },
    ]
    const conditions = [{ type: 'AbleToScale', status: 'True', observedGeneration: 3 }]
    expect(autoscalerToV2(autoscalerFromV2(v2(metrics, { conditions })))).toMatchObject({ spec: { metrics }, status: { conditions } })
  })

  it('has no behavior if its annotation is empty', () => {
    const behavior = (text: string) =>
      (autoscalerToV2(v1({}, { 'autoscaling.alpha.kubernetes.io/behavior': text }))['spec'] as object) ?? {}
    expect(behavior('{}')).not.toHaveProperty('behavior')
    expect(behavior('{"ScaleUp":{"SelectPolicy":"Max"}}')).toMatchObject({ behavior: { scaleUp: { selectPolicy: 'Max' } } })
  })
})

it('a v2 autoscaler drops the round-trip annotations of v1', () => {
  const kept = 'autoscaling.alpha.kubernetes.io/metrics'
  const left = (annotations: Record<string, string>) => {
    const object = { metadata: { name: 'web', annotations } } as UnknownObject
    dropRoundTripAnnotations(object)
    return object.metadata.annotations
  }
  expect(left({ [kept]: '[]', a: 'b' })).toEqual({ a: 'b' })
  expect(left({ [kept]: '[]' })).toBeUndefined()
})

it("writes the keys of an annotation in Go's order", () => {
  const selector = { matchExpressions: [{ operator: 'Exists', key: 'k' }], matchLabels: { b: '1', a: '2' } }
  const object = { describedObject: { apiVersion: 'v1', name: 'n', kind: 'K' }, metric: { name: 'm', selector }, target: { value: '1' } }
  const { metadata } = autoscalerFromV2({ metadata: {}, spec: { metrics: [{ type: 'Object', object }] } })
  expect(metadata.annotations?.['autoscaling.alpha.kubernetes.io/metrics']).toBe(
    '[{"type":"Object","object":{"target":{"kind":"K","name":"n","apiVersion":"v1"},"metricName":"m","targetValue":"1",' +
      '"selector":{"matchLabels":{"a":"2","b":"1"},"matchExpressions":[{"key":"k","operator":"Exists"}]}}}]',
  )
})
