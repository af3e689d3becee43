import { judged } from '../testdata/table.js'

const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } }
const bound = (volumeAttributesClassName?: string, current?: string) => ({
  spec: { ...spec, volumeAttributesClassName },
  status: { phase: 'Bound', currentVolumeAttributesClassName: current },
})

judged('/persistentvolumeclaims', [['a class of attributes that was never applied may be given up', bound()]], bound('gold'))
judged(
  '/persistentvolumeclaims',
  [
    ['one that is applied may be changed', bound('silver', 'gold')],
    ['but not taken away', bound(undefined, 'gold'), 'Forbidden spec.volumeAttributesClassName'],
  ],
  bound('gold', 'gold'),
)

judged(
  '/persistentvolumeclaims',
  [
    ['a bound one may ask for more', { ...bound(), spec: { ...spec, resources: { requests: { storage: '2Gi' } } } }],
    [
      'but not for nothing',
      { ...bound(), spec: { ...spec, resources: {} } },
      'Forbidden spec',
      'Forbidden spec.resources.requests.storage',
      'Required spec.resources[storage]',
    ],
  ],
  bound(),
)
