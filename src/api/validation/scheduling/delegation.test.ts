import { describe, expect, it } from 'vitest'
import { validationErrors } from '../testdata/validate.js'

const workloadName = 'scheduling.k8s.io/workload-name'
const templateName = 'scheduling.k8s.io/group-template-name'
const parent = 'scheduling.k8s.io/parent-compositepodgroup'
const pair = { [workloadName]: 'w', [templateName]: 't' }

const labels = { app: 'a' }
const specWith = (restartPolicy: string) => ({
  selector: { matchLabels: labels },
  template: { metadata: { labels }, spec: { restartPolicy, containers: [{ name: 'c', image: 'i' }] } },
})

describe.each([
  ['apps/deployments', specWith('Always')],
  ['apps/replicasets', specWith('Always')],
  ['batch/jobs', { ...specWith('Never'), manualSelector: true }],
])('the delegation annotations of %s', (key, spec) => {
  const annotated = (annotations: object) => ({ metadata: { name: 'a', annotations }, spec })

  it('are set together', () => {
    expect(validationErrors(key, annotated(pair))).toEqual([])
    expect(validationErrors(key, annotated({ [workloadName]: 'w' }))).toEqual([`Required metadata.annotations[${templateName}]`])
    expect(validationErrors(key, annotated({ ...pair, [workloadName]: '' }))).toEqual([`Required metadata.annotations[${workloadName}]`])
  })

  it.each(['', 'status'])('are immutable in the subresource "%s"', (subresource) => {
    const errorsOf = (now: object, before: object) => validationErrors(key, annotated(now), annotated(before), subresource)
    expect(errorsOf({ ...pair, [workloadName]: 'x' }, pair)).toEqual([`Invalid metadata.annotations[${workloadName}]`])
    expect(errorsOf({}, { [templateName]: 't' })).toEqual([`Invalid metadata.annotations[${templateName}]`])
    expect(errorsOf({ [parent]: 'p' }, {})).toEqual(key === 'batch/jobs' ? [`Invalid metadata.annotations[${parent}]`] : [])
    expect(errorsOf({ [workloadName]: 'w', a: 'b' }, { [workloadName]: 'w' })).toEqual([])
  })
})

it("the delegation annotations of a CronJob's template can change, but only to a pair", () => {
  const cronJob = (annotations: object) => ({
    metadata: { name: 'a' },
    spec: { schedule: '@daily', jobTemplate: { metadata: { annotations }, spec: { template: specWith('Never').template } } },
  })
  const half = cronJob({ [workloadName]: 'w' })
  const missing = [`Required spec.jobTemplate.metadata.annotations[${templateName}]`]
  expect(validationErrors('batch/cronjobs', half)).toEqual(missing)
  expect(validationErrors('batch/cronjobs', half, cronJob(pair))).toEqual(missing)
  expect(validationErrors('batch/cronjobs', half, half)).toEqual([])
  expect(validationErrors('batch/cronjobs', cronJob(pair), half)).toEqual([])
})
