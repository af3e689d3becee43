/** Tests rules whose exact errors were established by comparison with kube-apiserver (`make suite NAME=differential`). */
import { describe, expect, it } from 'vitest'
import { testValidation } from './testdata/table.js'
import { complete, validationErrors } from './testdata/validate.js'

const containers = [{ name: 'c', image: 'i' }]
const pod = (spec: object) => ({ spec: { containers, ...spec } })
const mirror = { name: 'a', annotations: { 'kubernetes.io/config.mirror': 'a' } }
const iscsi = { targetPortal: 'a'.repeat(64), iqn: 'iqn.2001-04.com.example:a', initiatorName: 'iqn.2001-04.com.example:b', lun: 0 }
const claimed = pod({
  resourceClaims: [{ name: 'r', resourceClaimName: 'r' }],
  containers: [{ name: 'c', image: 'i', resources: { claims: [{ name: 'r' }] } }],
})

describe('pods', () => {
  testValidation('/pods', [
    [
      'a shared process namespace excludes hostPID',
      pod({ shareProcessNamespace: true, hostPID: true }),
      'Invalid spec.shareProcessNamespace',
    ],
    [
      'an iSCSI interface name is checked even next to another source',
      pod({ volumes: [{ name: 'v', emptyDir: {}, iscsi }] }),
      'Forbidden spec.volumes[0].iscsi',
      'Invalid spec.volumes[0].name',
    ],
    [
      'a mirror pod reports only that it has claims',
      { ...pod({ nodeName: 'n', resourceClaims: [{ name: '-' }] }), metadata: mirror },
      'Forbidden []',
    ],
  ])
  testValidation('/pods', [['a container with a claim can be resized', claimed]], claimed, 'resize')

  it('rejects a resize without containers', () => {
    expect(validationErrors('/pods', { metadata: { name: 'a' }, spec: {} }, { metadata: { name: 'a' }, ...pod({}) }, 'resize')).toContain(
      'Forbidden spec.containers',
    )
  })

  it('does not always pull an image whose name looks like an ID', () => {
    const defaulted = complete('/pods', pod({ containers: [{ name: 'c', image: 'a'.repeat(64) }] }))
    expect(defaulted).toHaveProperty('spec.containers.0.imagePullPolicy', 'IfNotPresent')
  })
})

describe('other kinds', () => {
  testValidation('/nodes', [
    ['swap must be positive', { status: { nodeInfo: { swap: { capacity: 0 } } } }, 'Invalid metadata.nodeSwapStatus.capacity'],
    ['each part of a feature starts with a letter', { status: { declaredFeatures: ['A/1'] } }, 'Invalid status.declaredFeatures[0]'],
  ])
  testValidation('/nodes', [['providerID cannot change', { spec: { providerID: 'b' } }, 'Invalid spec.providerID']], {
    spec: { providerID: 'a' },
  })

  const condition = { type: 'A', status: 'True', reason: 'A', lastTransitionTime: '2020-01-01T00:00:00Z' }
  const conditions = (...list: object[]) => ({ status: { conditions: list } })
  testValidation(
    'policy/poddisruptionbudgets',
    [
      ['a repeated condition is a duplicate item', conditions(condition, condition), 'Duplicate status.conditions[1]'],
      [
        'a condition needs a type and a status',
        conditions({ ...condition, type: '', status: '' }),
        'Required status.conditions[0].type',
        'Required status.conditions[0].status',
      ],
    ],
    {},
    'status',
  )

  const constraints = [{ matchAttribute: 'a.com/b/c', distinctAttribute: 'd' }]
  testValidation('resource.k8s.io/resourceclaims', [
    [
      'both attributes of a constraint must be fully qualified',
      { spec: { devices: { constraints } } },
      'Invalid spec.devices.constraints[0].matchAttribute',
      'Invalid spec.devices.constraints[0].distinctAttribute',
    ],
  ])

  it.each([
    ['apiregistration.k8s.io/apiservices', 'v1.a.com', { group: 'a.com', version: 'v1', groupPriorityMinimum: 1, versionPriority: 1 }],
    ['certificates.k8s.io/clustertrustbundles', 'a.com:b:c', { signerName: 'a.com/b' }],
  ])('checks a new generateName of %s like the name', (key, name, spec) => {
    const object = { metadata: { name, generateName: 'x-' }, spec }
    expect(validationErrors(key, object)).toEqual(['Invalid metadata.generateName'])
    expect(validationErrors(key, object, object)).toEqual([])
  })

  it('checks a stored generateName against a changed signer', () => {
    const bundle = (spec: object) => ({ metadata: { name: 'a', generateName: 'x-' }, spec })
    const errors = validationErrors('certificates.k8s.io/clustertrustbundles', bundle({ signerName: 'a.com/b' }), bundle({}))
    expect(errors).toContain('Invalid metadata.generateName')
  })

  it('defaults only what has a known type', () => {
    expect(complete('/services', { spec: { type: 'Other' } })).not.toHaveProperty('spec.internalTrafficPolicy')
    expect(complete('rbac.authorization.k8s.io/rolebindings', { subjects: [{ kind: 'Other' }] })).not.toHaveProperty('subjects.0.apiGroup')
  })

  it('defaults the disk of an inline volume', () => {
    const attachment = complete('storage.k8s.io/volumeattachments', { spec: { source: { inlineVolumeSpec: { azureDisk: {} } } } })
    expect(attachment).toHaveProperty('spec.source.inlineVolumeSpec.azureDisk.kind', 'Shared')
  })
})

describe('status updates', () => {
  const features = (...declaredFeatures: string[]) => ({ status: { declaredFeatures } })
  testValidation(
    '/nodes',
    [
      ['stored features can stay', features('A/1')],
      ['changed features are checked', features('A/2'), 'Invalid status.declaredFeatures[0]'],
    ],
    features('A/1'),
    'status',
  )

  const approved = { type: 'Approved', status: 'True' }
  const [once, twice] = [{ status: { conditions: [approved] } }, { status: { conditions: [approved, approved] } }]
  const requests = 'certificates.k8s.io/certificatesigningrequests'
  const repeated = 'Duplicate status.conditions[1].type'
  testValidation(requests, [['a second approval counts as added', twice, repeated, 'Forbidden status.conditions']], once, 'status')
  testValidation(requests, [['one of two approvals counts as removed', once, 'Forbidden status.conditions']], twice, 'status')
})

describe('autoscalers', () => {
  const key = 'autoscaling/horizontalpodautoscalers'
  const target = { type: 'Utilization', averageUtilization: 50 }
  const measuring = (name: string) => ({
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'a' },
      maxReplicas: 2,
      metrics: [{ type: 'ContainerResource', containerResource: { name, container: 'c', target } }],
    },
  })
  const invalid = 'Invalid spec.metrics[0].containerResource.name'
  testValidation(key, [
    ['a container metric can name a standard resource', measuring('cpu')],
    ['a container metric cannot name an unknown resource', measuring('gpu'), invalid, invalid],
  ])
  testValidation(key, [['a stored resource name can stay', measuring('gpu')]], measuring('gpu'))
  const status = { conditions: [{ type: 'AbleToScale', status: 'True', observedGeneration: -1 }] }
  testValidation(key, [['a generation is not negative', { status }, 'Invalid status.conditions[0].observedGeneration']], {}, 'status')
})

it('counts the claim templates of a StatefulSet as its first volumes', () => {
  const labels = { a: 'b' }
  const claim = { metadata: { name: 'data' }, spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1' } } } }
  const template = { metadata: { labels }, ...pod({ volumes: [{ name: 'v', hostPath: {} }] }) }
  const spec = { selector: { matchLabels: labels }, template, volumeClaimTemplates: [claim] }
  expect(validationErrors('apps/statefulsets', { metadata: { name: 'a' }, spec })).toEqual([
    'Required spec.template.spec.volumes[1].hostPath.path',
  ])
})

describe('the valid range of a capacity', () => {
  const key = 'resource.k8s.io/resourceslices'
  const at = 'spec.devices[0].capacity[m].requestPolicy.validRange'
  function slice(validRange: object): object {
    const capacity = { m: { value: '8', requestPolicy: { default: '1', validRange } } }
    const devices = [{ name: 'd', allowMultipleAllocations: true, capacity }]
    return { spec: { driver: 'a.com', pool: { name: 'p', resourceSliceCount: 1 }, allNodes: true, devices } }
  }
  testValidation(key, [
    ['thousandths are allowed', slice({ min: '1m', step: '1m' })],
    ['finer amounts are not', slice({ min: '1u', step: '1u' }), `Invalid ${at}.min`, `Invalid ${at}.step`],
    ['whole steps cannot start below zero', slice({ min: '-1', step: '1' }), `Invalid ${at}.min`],
  ])
  testValidation(key, [['a stored range can stay', slice({ min: '1u' })]], slice({ min: '1u' }))
})

it.each([
  ['spec.validations[0].expression', true],
  ['a b', true],
  ['a[?(@.b[0] == "c")].d', true],
  ['a[b]', false],
  ['a[0', false],
  ['a,b', false],
  ['/a', false],
  ['../a', false],
  ['..a', true],
])('checks whether the fieldRef %s of a policy is a JSONPath', (fieldRef, isValid) => {
  const policy = { status: { typeChecking: { expressionWarnings: [{ fieldRef, warning: 'a' }] } } }
  const errors = validationErrors('admissionregistration.k8s.io/validatingadmissionpolicies', policy, {}, 'status')
  expect(errors).toEqual(isValid ? [] : ['Invalid status.typeChecking.expressionWarnings[0].fieldRef'])
})

it('rounds the amounts in the status of a pod up to thousandths', () => {
  const amounts = (cpu: string) => ({ allocatedResources: { cpu }, resources: { limits: { cpu } } })
  const status = (cpu: string) => ({ ...amounts(cpu), containerStatuses: [amounts(cpu)], initContainerStatuses: [amounts(cpu)] })
  expect(complete('/pods', { status: status('100u') })).toMatchObject({ status: status('1m') })
})

it('defaults the stored versions of a CRD', () => {
  const versions = [{ name: 'v1' }, { name: 'v2', storage: true }]
  const defaulted = complete('apiextensions.k8s.io/customresourcedefinitions', { spec: { versions }, status: { storedVersions: [] } })
  expect(defaulted).toHaveProperty('status.storedVersions', ['v2'])
})

it('compares topology terms by the last expression of each key', () => {
  const zone = (...values: string[]) => ({ key: 'zone', values })
  const allowedTopologies = [{ matchLabelExpressions: [zone('a'), zone('b', 'b')] }, { matchLabelExpressions: [zone('b')] }]
  const errors = validationErrors('storage.k8s.io/storageclasses', { provisioner: 'a', allowedTopologies })
  expect(errors).toContain('Duplicate allowedTopologies[1].matchLabelExpressions')
})

describe('LimitRanges', () => {
  const limits = (min: string, max: string) => ({
    spec: { limits: [{ type: 'Pod', min: { cpu: min }, max: { cpu: max }, maxLimitRequestRatio: { cpu: '2' } }] },
  })
  testValidation('/limitranges', [
    ['the ratio may equal max/min', limits('100m', '200m')],
    ['a zero minimum allows any ratio', limits('0', '1')],
    ['a negative minimum allows no ratio', limits('-1', '1'), 'Invalid spec.limits[0].maxLimitRequestRatio[cpu]'],
  ])
})
