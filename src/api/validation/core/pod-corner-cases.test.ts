/**
 * Tests rules for pods and workloads whose exact results were established by comparison with kube-apiserver (`make suite
 * NAME=differential`).
 */
import { describe, expect, it } from 'vitest'
import type { StatefulSet } from '../../types/apps-v1.js'
import { statefulSetRules } from '../apps/stateful-set.js'
import { testValidation } from '../testdata/table.js'
import { complete } from '../testdata/validate.js'

const container = { name: 'c', image: 'i' }
const pod = (spec: object, more: object = {}) => ({ spec: { containers: [{ ...container, ...more }], ...spec } })
const claimVolume = (name: string) => ({ name, persistentVolumeClaim: { claimName: name } })
const claimSpec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '100m' } } }

describe('pod specs', () => {
  const volumeMounts = ['/a', '/b'].map((mountPath) => ({ name: 'm', mountPath }))
  const env = [{ name: 'E', valueFrom: { fileKeyRef: { volumeName: 'v', path: 'p', key: 'k' } } }]
  const bundle = { clusterTrustBundle: { name: 'b' } }
  testValidation('/pods', [
    [
      'a device reports a conflict only with the last mount of a volume',
      pod({ volumes: [claimVolume('m'), claimVolume('d')] }, { volumeMounts, volumeDevices: [{ name: 'd', devicePath: '/a' }] }),
      'Invalid spec.containers[0].volumeMounts[0].mountPath',
    ],
    [
      'a fileKeyRef refers to the last volume of a name',
      pod({ volumes: [claimVolume('v'), { name: 'v' }] }, { env }),
      'Duplicate spec.volumes[1].name',
    ],
    ['the name of an envFrom source is checked as a prefix', pod({}, { envFrom: [{ secretRef: { name: 'a_-' } }] })],
    [
      'a claim name with a slash counts as a request of a claim',
      pod({ resourceClaims: [{ name: 'a', resourceClaimName: 'a' }] }, { resources: { claims: [{ name: 'a/b' }, { name: 'a' }] } }),
      'NotFound spec.containers[0].resources.claims[0]',
      'Duplicate spec.containers[0].resources.claims[1]',
    ],
    [
      'trust bundles without paths conflict',
      pod({ volumes: [{ name: 'v', projected: { sources: [bundle, bundle] } }] }),
      'Required spec.volumes[0].projected.sources[0].clusterTrustBundle.path',
      'Required spec.volumes[0].projected.sources[1].clusterTrustBundle.path',
      'Invalid spec.volumes[0].projected',
    ],
    [
      'a claim template cannot have a UID',
      pod({ volumes: [{ name: 'v', ephemeral: { volumeClaimTemplate: { metadata: { uid: 'a' }, spec: claimSpec } } }] }),
      'Forbidden spec.volumes[0].ephemeral.volumeClaimTemplate.metadata.uID',
    ],
  ])
  const schedulingGates = [{ name: 'g' }]
  testValidation(
    '/pods',
    [['a gated pod cannot gain an empty affinity', pod({ schedulingGates, affinity: {} }), 'Forbidden spec']],
    pod({ schedulingGates }),
  )
})

describe('pod statuses', () => {
  const withGpu = pod({}, { resources: { limits: { 'example.com/gpu': '1' } } })
  const reported = (status: object) => ({ ...withGpu, status })
  const requestMappings = [{ containerName: 'c', resourceName: 'example.com/gpu', requestName: 'r' }]
  testValidation(
    '/pods',
    [
      ['a UID has 32 bits', reported({ containerStatuses: [{ name: 'c', user: { linux: { uid: 2 ** 32 - 1, gid: 0 } } }] })],
      ['podIPs cannot start with an empty address', reported({ podIPs: [{}] }), 'Invalid status.podIPs[0]', 'Invalid status.podIPs'],
      [
        'device health can refer to the claim of an extended resource',
        reported({
          extendedResourceClaimStatus: { resourceClaimName: 'x', requestMappings },
          containerStatuses: [{ name: 'c', allocatedResourcesStatus: [{ name: 'claim:x/r' }] }],
        }),
      ],
    ],
    withGpu,
    'status',
  )
})

describe('claim templates', () => {
  const set = complete('apps/statefulsets', {
    metadata: { name: 'a' },
    spec: { volumeClaimTemplates: [{ spec: claimSpec, status: { capacity: { storage: '100u' } } }] },
  }) as StatefulSet

  it('rounds the quantities of their status', () => {
    expect(set).toHaveProperty('spec.volumeClaimTemplates.0.status.capacity.storage', '1m')
  })

  it("uses upstream's path in the warning for an update", () => {
    expect(statefulSetRules.warnings?.(set, set)).toEqual([expect.stringContaining('spec.volumeClaimTemplates[0].Spec.resources.requests')])
  })
})
