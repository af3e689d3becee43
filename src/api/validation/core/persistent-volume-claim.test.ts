import { testValidation } from '../testdata/table.js'

const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }
const bound = (volumeAttributesClassName?: string, current?: string) => ({
  spec: { ...spec, volumeAttributesClassName },
  status: { phase: 'Bound', currentVolumeAttributesClassName: current },
})

testValidation('/persistentvolumeclaims', [['an unapplied VolumeAttributesClass may be cleared', bound()]], bound('gold'))
testValidation(
  '/persistentvolumeclaims',
  [
    ['an applied VolumeAttributesClass may be changed', bound('silver', 'gold')],
    ['an applied VolumeAttributesClass may not be cleared', bound(undefined, 'gold'), 'Forbidden spec.volumeAttributesClassName'],
  ],
  bound('gold', 'gold'),
)

testValidation(
  '/persistentvolumeclaims',
  [
    ['a bound PVC may grow', { ...bound(), spec: { ...spec, resources: { requests: { storage: '2Gi' } } } }],
    [
      'a bound PVC must still request storage',
      { ...bound(), spec: { ...spec, resources: {} } },
      'Forbidden spec',
      'Forbidden spec.resources.requests.storage',
      'Required spec.resources[storage]',
    ],
    [
      'empty requests of a bound PVC change only its size',
      { ...bound(), spec: { ...spec, resources: { requests: {} } } },
      'Forbidden spec.resources.requests.storage',
      'Required spec.resources[storage]',
    ],
  ],
  bound(),
)

const annotated = (value: string) => ({ name: 'a', annotations: { 'volume.beta.kubernetes.io/storage-class': value } })
testValidation(
  '/persistentvolumeclaims',
  [
    ['an unbound PVC may write its size in another unit', { spec: { ...spec, resources: { requests: { storage: '1073741824' } } } }],
    ['an empty class annotation equals a missing one', { metadata: annotated(''), spec }],
  ],
  { spec },
)
testValidation(
  '/persistentvolumeclaims',
  [
    ['the class may move from the annotation to the field', { spec: { ...spec, storageClassName: 'gold' } }],
    [
      'the annotation may not change in that move',
      { metadata: annotated('silver'), spec: { ...spec, storageClassName: 'gold' } },
      'Invalid metadata.annotations.volume.beta.kubernetes.io/storage-class',
    ],
  ],
  { metadata: annotated('gold'), spec },
)
