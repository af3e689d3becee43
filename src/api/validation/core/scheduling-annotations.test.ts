import { expect, it } from 'vitest'
import { FieldErrors } from '../field-errors.js'
import { testValidation } from '../testdata/table.js'
import {
  tolerationsAnnotation,
  validateAvoidPodsAnnotation,
  validateTaintsAnnotation,
  validateTolerationsAnnotation,
} from './scheduling-annotations.js'

const taints = 'scheduler.alpha.kubernetes.io/taints'
const pod = (text: string) => ({
  metadata: { name: 'a', annotations: { [tolerationsAnnotation]: text } },
  spec: { containers: [{ name: 'c', image: 'i' }] },
})
const node = (text: string) => ({ metadata: { name: 'a', annotations: { [taints]: text } } })

testValidation('/pods', [
  ['valid tolerations', pod('[{"key": "CriticalAddonsOnly", "operator": "Exists", "value": null}]')],
  ['an empty annotation', pod('')],
  ['null', pod('null')],
  ['malformed JSON', pod('x'), 'Invalid metadata.annotations'],
  ['no list', pod('{}'), 'Invalid metadata.annotations'],
  ['deep nesting', pod('['.repeat(9000) + ']'.repeat(9000)), 'Invalid metadata.annotations'],
  ['a key that is no string', pod('[{"key": 1}]'), 'Invalid metadata.annotations'],
  [
    'an unknown operator',
    pod('[{"key": "a", "operator": "Is"}]'),
    `NotSupported metadata.annotations.${tolerationsAnnotation}[0].operator`,
  ],
])

testValidation('/nodes', [
  ['valid taints', node('[{"key": "a", "effect": "NoSchedule"}]')],
  ['an unknown effect', node('[{"key": "a", "effect": "Never"}]'), `NotSupported metadata.annotations.${taints}[0].effect`],
])

const avoid = 'scheduler.alpha.kubernetes.io/preferAvoidPods'
const avoiding = (text: string) => ({ metadata: { name: 'a', annotations: { [avoid]: text } } })
const owned = (controller: boolean) => avoiding(JSON.stringify({ preferAvoidPods: [{ podSignature: { PodController: { controller } } }] }))

testValidation('/nodes', [
  ['pods of a controller to avoid', owned(true)],
  ['no pods to avoid', avoiding('{}')],
  ['pods of another owner to avoid', owned(false), `Invalid metadata.annotations.${avoid}[0].PodSignature.PodController.Controller`],
  ['pods without a signature', avoiding('{"preferAvoidPods": [{}]}'), `Required metadata.annotations.${avoid}[0].PodSignature`],
  ['malformed pods to avoid', avoiding('x'), 'Invalid metadata.annotations.AvoidPods'],
  ['pods to avoid that are no list', avoiding('{"preferAvoidPods": 1}'), 'Invalid metadata.annotations.AvoidPods'],
])

it('accepts invalid annotations that are already stored', () => {
  const stored = { [tolerationsAnnotation]: 'x', [taints]: 'x', [avoid]: 'x' }
  const errors = new FieldErrors()
  validateTolerationsAnnotation(errors, 'metadata.annotations', stored, stored)
  validateTaintsAnnotation(errors, stored, stored)
  validateAvoidPodsAnnotation(errors, stored, stored)
  expect(errors.list).toEqual([])
})
