import { expect, it } from 'vitest'
import { withoutScaledObject } from '../../copy/read/scaled-objects.js'
import { baselineOf } from '../baseline.js'
import { app, copyOf, node } from '../testdata/clusters.js'

function autoscaler(name, limits, target = {}, namespace = 'default') {
  const spec = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name, ...target }, maxReplicas: 3, ...limits }
  return { apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata: { name, namespace }, spec }
}

it('scales each target into the limits of its autoscaler, and names the missing targets', async () => {
  const spec = { scaleTargetRef: { name: 'keda' }, minReplicaCount: 2 }
  const { start, gaps } = await baselineOf(
    copyOf([
      node('a1'),
      ...Object.entries({ few: 1, many: 5, within: 2, stopped: 0, keda: 0, custom: 1, invalid: 1 }).map(([name, replicas]) =>
        app(name, { replicas }),
      ),
      app('set', { kind: 'StatefulSet', namespace: 'shop' }),
      autoscaler('few', { minReplicas: 2 }),
      autoscaler('many'),
      autoscaler('within'),
      autoscaler('stopped', { minReplicas: 2 }),
      withoutScaledObject({ apiVersion: 'keda.sh/v1alpha1', kind: 'ScaledObject', metadata: { name: 'keda' }, spec }),
      autoscaler('custom', { minReplicas: 2 }, { apiVersion: 'example.com/v1' }),
      autoscaler('invalid', { minReplicas: 4 }),
      autoscaler('set', { minReplicas: 2 }, { kind: 'StatefulSet' }, 'shop'),
      autoscaler('absent'),
    ]),
    [],
  )
  expect(Object.fromEntries([...start.inventory.workloads.values()].map(({ name, ready }) => [name, ready]))).toEqual({
    few: 2,
    many: 3,
    within: 2,
    stopped: 0,
    keda: 2,
    custom: 1,
    invalid: 1,
    set: 2,
  })
  expect(gaps.filter(({ message }) => message.includes('not in the copy'))).toEqual(
    ['custom', 'absent'].map((name) => ({
      kind: 'HorizontalPodAutoscaler',
      message: `HorizontalPodAutoscaler default/${name} scales Deployment ${name}, which is not in the copy.`,
      reason: { sameAs: 'Kubernetes' },
    })),
  )
})
