import { describe, expect, it } from 'vitest'
import { validationErrors } from '../testdata/validate.js'

const labels = { app: 'a' }
const template = { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i' }] } }
const workload = (spec: object = {}) => ({ metadata: { name: 'w' }, spec: { selector: { matchLabels: labels }, template, ...spec } })

describe('workloads', () => {
  it('must select their template and use restartPolicy Always', () => {
    const onceTemplate = { ...template, spec: { ...template.spec, restartPolicy: 'Never' } }
    for (const key of ['apps/deployments', 'apps/replicasets', 'apps/statefulsets', 'apps/daemonsets']) {
      expect(validationErrors(key, workload())).toEqual([])
      expect(validationErrors(key, workload({ selector: { matchLabels: { app: 'b' } } }))).toEqual([
        'Invalid spec.template.metadata.labels',
      ])
      expect(validationErrors(key, workload({ template: onceTemplate }))).toEqual(['NotSupported spec.template.spec.restartPolicy'])
    }
    const unreadable = { selector: { matchLabels: { app: 'a b' } }, template: onceTemplate }
    const refused = ['Invalid spec.selector.matchLabels', 'Invalid spec.selector']
    expect(validationErrors('apps/deployments', workload(unreadable))).toEqual(refused)
    expect(validationErrors('apps/statefulsets', workload(unreadable))).toEqual([
      ...refused,
      'NotSupported spec.template.spec.restartPolicy',
    ])
    expect(validationErrors('apps/deployments', workload({ selector: undefined }))).toEqual([
      'Required spec.selector',
      'Invalid spec.template.metadata.labels',
    ])
    expect(validationErrors('apps/deployments', workload({ selector: {} }))).toEqual(['Invalid spec.selector'])
  })

  it("can mount a StatefulSet's volumeClaimTemplates", () => {
    const mounting = (name: string) => [{ name: 'c', image: 'i', volumeMounts: [{ name, mountPath: '/d' }] }]
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }
    const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: claim }]
    const set = (name: string) => workload({ volumeClaimTemplates, template: { ...template, spec: { containers: mounting(name) } } })
    expect(validationErrors('apps/statefulsets', set('data'))).toEqual([])
    const twice = [...volumeClaimTemplates, ...volumeClaimTemplates]
    expect(validationErrors('apps/statefulsets', workload({ volumeClaimTemplates: twice }))).toEqual([])
    expect(validationErrors('apps/statefulsets', set('other'))).toEqual(['NotFound spec.template.spec.containers[0].volumeMounts[0].name'])
  })

  it('can use the Recreate strategy of a StatefulSet, without the settings of a rolling update', () => {
    const errorsOf = (updateStrategy: object) => validationErrors('apps/statefulsets', workload({ updateStrategy }))
    expect(errorsOf({ type: 'Recreate' })).toEqual([])
    expect(errorsOf({ type: 'Recreate', rollingUpdate: { partition: 1 } })).toEqual(['Invalid spec.updateStrategy.rollingUpdate'])
    expect(errorsOf({ type: 'Replace' })).toEqual(['Invalid spec.updateStrategy'])
  })

  it('need a valid rollout strategy', () => {
    const rolling = (rollingUpdate: object) => workload({ strategy: { type: 'RollingUpdate', rollingUpdate } })
    expect(validationErrors('apps/deployments', rolling({ maxSurge: 0, maxUnavailable: 0 }))).toEqual([
      'Invalid spec.strategy.rollingUpdate.maxUnavailable',
    ])
    expect(validationErrors('apps/deployments', rolling({ maxSurge: '1', maxUnavailable: '120%' }))).toEqual([
      'Invalid spec.strategy.rollingUpdate.maxSurge',
      'Invalid spec.strategy.rollingUpdate.maxUnavailable',
    ])
    expect(validationErrors('apps/deployments', workload({ progressDeadlineSeconds: 5, minReadySeconds: 5 }))).toEqual([
      'Invalid spec.progressDeadlineSeconds',
    ])
    const daemons = (rollingUpdate: object) => workload({ updateStrategy: { type: 'RollingUpdate', rollingUpdate } })
    expect(validationErrors('apps/daemonsets', daemons({ maxSurge: 1, maxUnavailable: 1 }))).toEqual([
      'Invalid spec.updateStrategy.rollingUpdate.maxSurge',
    ])
    expect(validationErrors('apps/daemonsets', daemons({ maxSurge: 0, maxUnavailable: 0 }))).toEqual([
      'Required spec.updateStrategy.rollingUpdate.maxUnavailable',
    ])
    expect(validationErrors('apps/daemonsets', daemons({ maxSurge: 0, maxUnavailable: '1' }))).toEqual([
      'Invalid spec.updateStrategy.rollingUpdate.maxUnavailable',
    ])
    const odd = { selector: { matchLabels: { app: 'a b' } } }
    expect(validationErrors('apps/daemonsets', workload(odd))).toEqual(['Invalid spec.selector.matchLabels'])
  })

  it("validate a StatefulSet's immutable fields only on create", () => {
    const odd = { serviceName: 'a.b', volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }] }
    expect(validationErrors('apps/statefulsets', workload(odd))).toEqual([
      'Required spec.volumeClaimTemplates[0].spec.accessModes',
      'Required spec.volumeClaimTemplates[0].spec.resources[storage]',
      'Invalid spec.serviceName',
    ])
    expect(validationErrors('apps/statefulsets', workload({ ...odd, replicas: 2 }), workload(odd))).toEqual([])
  })

  it("cannot change their selector or a StatefulSet's immutable fields", () => {
    const other = { selector: { matchLabels: labels, matchExpressions: [{ key: 'app', operator: 'Exists' }] } }
    expect(validationErrors('apps/deployments', workload(other), workload())).toEqual(['Invalid spec.selector'])
    expect(validationErrors('apps/statefulsets', workload({ serviceName: 's' }), workload())).toEqual(['Invalid spec.serviceName'])
    expect(validationErrors('apps/statefulsets', workload({ replicas: 3, minReadySeconds: 1 }), workload())).toEqual([])
  })
})

describe('Jobs', () => {
  const once = { metadata: { labels }, spec: { ...template.spec, restartPolicy: 'Never' } }
  const job = (spec: object = {}, more: object = {}) => ({
    metadata: { name: 'j', uid: 'u' },
    spec: { manualSelector: true, selector: { matchLabels: labels }, template: once, ...spec },
    ...more,
  })

  it('validate the settings of Indexed mode (KEP-2214)', () => {
    expect(validationErrors('batch/jobs', job({ completionMode: 'Indexed' }))).toEqual([])
    expect(validationErrors('batch/jobs', job({ completionMode: 'Indexed', parallelism: 2 }))).toEqual(['Required spec.completions'])
    const policy = (succeededIndexes: string) =>
      job({ completionMode: 'Indexed', completions: 5, successPolicy: { rules: [{ succeededIndexes }] } })
    expect(validationErrors('batch/jobs', policy('0,2-4'))).toEqual([])
    for (const text of ['5', '2-1', '1,1', 'a', '2,1'])
      expect(validationErrors('batch/jobs', policy(text))).toEqual(['Invalid spec.successPolicy.rules[0].succeededIndexes'])
  })

  it('can change their scheduling directives only while suspended (KEP-2926)', () => {
    const moved = { ...once, spec: { ...once.spec, nodeSelector: { zone: 'a' } } }
    const suspended = { status: { conditions: [{ type: 'Suspended', status: 'True' }] } }
    expect(validationErrors('batch/jobs', job({ suspend: true, template: moved }), job({ suspend: true }))).toEqual([])
    const started = { status: { startTime: '2026-01-01T00:00:00Z' } }
    expect(validationErrors('batch/jobs', job({ suspend: true, template: moved }), job({ suspend: true }, started))).toEqual([
      'Invalid spec.template',
    ])
    expect(validationErrors('batch/jobs', job({ suspend: true, template: moved }), job({ suspend: true }, suspended))).toEqual([])
    const running = { status: { ...suspended.status, active: 1 } }
    expect(validationErrors('batch/jobs', job({ suspend: true, template: moved }), job({ suspend: true }, running))).toEqual([
      'Invalid spec.template',
    ])
  })

  it('must keep their generated labels', () => {
    const own = { 'controller-uid': 'u', 'job-name': 'j' }
    const prefixed = { 'batch.kubernetes.io/controller-uid': 'u', 'batch.kubernetes.io/job-name': 'j' }
    const made = (of: object) =>
      job({ manualSelector: false, selector: { matchLabels: own }, template: { ...once, metadata: { labels: of } } })
    expect(validationErrors('batch/jobs', made({ ...own, ...prefixed }), made({ ...own, ...prefixed }))).toEqual([])
    expect(validationErrors('batch/jobs', made(own), made({ ...own, ...prefixed }))).toEqual(['Invalid spec.template'])
    // Jobs from before v1.27 have no prefixed labels.
    expect(validationErrors('batch/jobs', made(own), made(own))).toEqual([])
  })

  it('are resized by completions and parallelism together (KEP-3715)', () => {
    const indexed = (completions: number, parallelism: number) => job({ completionMode: 'Indexed', completions, parallelism })
    expect(validationErrors('batch/jobs', indexed(3, 3), indexed(5, 2))).toEqual([])
    expect(validationErrors('batch/jobs', indexed(4, 2), indexed(5, 2))).toEqual(['Invalid spec.completions'])
  })

  it('validate only the status fields that changed', () => {
    const now = (status: object) => job({ completionMode: 'Indexed', completions: 2, parallelism: 2, backoffLimitPerIndex: 1 }, { status })
    const old = now({ completedIndexes: '0-4', succeeded: 5 })
    expect(validationErrors('batch/jobs', now({ completedIndexes: '0-4', succeeded: 2 }), old, 'status')).toEqual([])
    expect(validationErrors('batch/jobs', now({ completedIndexes: '0-5' }), old, 'status')).toEqual(['Invalid status.completedIndexes'])
    expect(validationErrors('batch/jobs', now({ completedIndexes: '0,1', failedIndexes: '1' }), old, 'status')).toEqual([
      'Invalid status.failedIndexes',
    ])
  })

  it('need consistent and permanent terminal conditions', () => {
    const ended = (...types: string[]) =>
      job({}, { status: { startTime: '2024-05-01T10:00:00Z', conditions: types.map((type) => ({ type, status: 'True' })) } })
    expect(validationErrors('batch/jobs', ended('Complete', 'SuccessCriteriaMet'), job(), 'status')).toEqual([
      'Required status.completionTime',
    ])
    expect(validationErrors('batch/jobs', ended('Failed'), job(), 'status')).toEqual(['Invalid status.conditions'])
    expect(validationErrors('batch/jobs', ended(), ended('Failed', 'FailureTarget'), 'status')).toEqual([
      'Invalid status.conditions',
      'Invalid status.conditions',
    ])
  })
})
