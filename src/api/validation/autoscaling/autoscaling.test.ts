import { describe } from 'vitest'
import { testValidation } from '../testdata/table.js'

const scaling = (spec: object) => ({
  spec: { maxReplicas: 3, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' }, ...spec },
})

describe('autoscaling', () => {
  testValidation('autoscaling/horizontalpodautoscalers', [
    [
      'the scale target needs an API group',
      scaling({ scaleTargetRef: { apiVersion: 'v1', kind: 'Deployment', name: 'a' } }),
      'Invalid spec.scaleTargetRef.apiVersion',
    ],
    [
      'a ReplicationController target needs no group',
      scaling({ scaleTargetRef: { apiVersion: 'v1', kind: 'ReplicationController', name: 'a' } }),
    ],
    [
      'an empty list of policies is a mistake',
      scaling({ behavior: { scaleUp: { policies: [] } } }),
      'Required spec.behavior.scaleUp.policies',
    ],
    [
      'a missing maxReplicas is reported once',
      { spec: { minReplicas: -1, scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' } } },
      'Invalid spec.minReplicas',
      'Required spec.maxReplicas',
    ],
    [
      'a metric has a type',
      scaling({ metrics: [{}] }),
      ...['NotSupported', 'NotSupported', 'Required'].map((reason) => `${reason} spec.metrics[0].type`),
    ],
  ])
})
