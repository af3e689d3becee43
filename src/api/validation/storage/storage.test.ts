import { describe } from 'vitest'
import { testValidation } from '../testdata/table.js'

const source = (more: object) => ({ spec: { attacher: 'csi.example.com', nodeName: 'n', source: more } })

describe('storage.k8s.io', () => {
  testValidation('storage.k8s.io/csistoragecapacities', [
    ['accepts the name of a StorageClass', { storageClassName: 'fast' }],
    ['needs a storageClassName', {}, 'Required storageClassName'],
    ['rejects an invalid storageClassName', { storageClassName: 'a b' }, 'Invalid storageClassName'],
  ])
  testValidation('storage.k8s.io/csidrivers', [
    [
      'serviceAccountTokenInSecrets needs tokenRequests',
      { spec: { serviceAccountTokenInSecrets: true } },
      'Invalid spec.serviceAccountTokenInSecrets',
    ],
  ])
  testValidation(
    'storage.k8s.io/csidrivers',
    [['attachRequired is immutable', { spec: { attachRequired: false } }, 'Invalid spec.attachRequired']],
    {
      spec: {},
    },
  )
  testValidation(
    'storage.k8s.io/volumeattributesclasses',
    [['immutable fields cannot change', { driverName: 'b', parameters: { a: 'c' } }, 'Forbidden driverName', 'Forbidden parameters']],
    { driverName: 'a', parameters: { a: 'b' } },
  )
  testValidation('storage.k8s.io/storageclasses', [
    [
      'a topology term must not be empty',
      { provisioner: 'a/b', allowedTopologies: [{}] },
      'Duplicate allowedTopologies[0].matchLabelExpressions',
    ],
  ])
  testValidation(
    'storage.k8s.io/storageclasses',
    [
      [
        'changed topologies must be valid',
        { provisioner: 'a/b', allowedTopologies: [{}] },
        'Duplicate allowedTopologies[0].matchLabelExpressions',
      ],
    ],
    { provisioner: 'a/b' },
  )
  testValidation('storage.k8s.io/csinodes', [
    ['a node id has 256 characters (CSI)', { spec: { drivers: [{ name: 'a', nodeID: 'x'.repeat(256), topologyKeys: [] }] } }],
  ])
  testValidation('storage.k8s.io/volumeattachments', [
    [
      'a volume has a name',
      source({ persistentVolumeName: '' }),
      'Invalid spec.source.persistentVolumeName',
      'Required spec.source.persistentVolumeName',
    ],
    ['one of two sources', source({}), 'Required spec.source'],
  ])
})
