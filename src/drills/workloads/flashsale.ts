import { resources } from '../../client/resources.js'
import { livePods, lookUp, stillRuns } from '../lookup.js'
import { createRunning } from '../objects.js'
import { applyCommand, task } from '../task.js'
import type { Drill } from '../drill.js'

const autoscaler = {
  apiVersion: 'autoscaling/v2',
  kind: 'HorizontalPodAutoscaler',
  metadata: { name: 'flashsale' },
  spec: {
    scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'flashsale' },
    minReplicas: 2,
    maxReplicas: 6,
    metrics: [{ type: 'Resource', resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization: 60 } } }],
    behavior: { scaleDown: { stabilizationWindowSeconds: 600 } },
  },
}

export const flashsale: Drill = task({
  id: 'flashsale',
  area: 'workloads',
  domain: 'workloads',
  level: 2,
  title: 'Autoscale the flash sale',
  complaint:
    'Create a HorizontalPodAutoscaler named flashsale that keeps the Deployment flashsale between 2 and 6 replicas, at 60% average CPU utilization. It must use a stabilization window of 10 minutes for scaling down. Make sure that it can compute the utilization.',
  hints: [
    'See: kubectl explain hpa.spec.behavior.scaleDown',
    'Utilization is a percentage of the CPU request. Do the containers have one?',
  ],
  solution: {
    fault: 'The autoscaler compares the usage with the CPU request, so every container needs a request.',
    find: ['kubectl describe deployment flashsale -n drill-flashsale'],
    mend: [
      'kubectl set resources deployment/flashsale --requests=cpu=100m -n drill-flashsale',
      applyCommand('drill-flashsale', autoscaler),
    ],
  },
  inject: (context) => createRunning(context, { name: 'flashsale' }),
  async evaluate(context) {
    const found = (await lookUp(context, resources.horizontalPodAutoscalers, 'flashsale'))?.spec
    const { apiVersion, kind, name } = found?.scaleTargetRef ?? {}
    const spec = apiVersion === 'apps/v1' && kind === 'Deployment' && name === 'flashsale' ? found : undefined
    const containers = (await livePods(context, 'flashsale')).flatMap((pod) => pod.spec?.containers ?? [])
    return {
      goals: [
        [spec?.minReplicas === 2 && spec.maxReplicas === 6, 'no autoscaler keeps the Deployment between 2 and 6 replicas'],
        [
          spec?.metrics?.some(({ resource }) => resource?.name === 'cpu' && resource.target.averageUtilization === 60),
          'the target is not 60% CPU utilization',
        ],
        [spec?.behavior?.scaleDown?.stabilizationWindowSeconds === 600, 'the stabilization window for scaling down is not 10 minutes'],
        [containers.every((container) => container.resources?.requests?.cpu), 'the CPU utilization of the pods cannot be computed'],
      ],
      rules: [await stillRuns(context, 'flashsale', 2)],
    }
  },
})
