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
  ],
  bound(),
)
