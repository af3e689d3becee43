/** Tests rules whose exact errors were established by comparison with kube-apiserver (`make differential`). */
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

  it('defaults only what has a known type', () => {
    expect(complete('/services', { spec: { type: 'Other' } })).not.toHaveProperty('spec.internalTrafficPolicy')
    expect(complete('rbac.authorization.k8s.io/rolebindings', { subjects: [{ kind: 'Other' }] })).not.toHaveProperty('subjects.0.apiGroup')
  })

  it('defaults the disk of an inline volume', () => {
    const attachment = complete('storage.k8s.io/volumeattachments', { spec: { source: { inlineVolumeSpec: { azureDisk: {} } } } })
    expect(attachment).toHaveProperty('spec.source.inlineVolumeSpec.azureDisk.kind', 'Shared')
  })
})
