import { describe } from 'vitest'
import { testValidation } from '../testdata/table.js'

const exactly = { deviceClassName: 'gpu.example.com' }
const claim = (devices: object) => ({ spec: { devices: { requests: [{ name: 'gpu', exactly }], ...devices } } })
const selecting = (expression: string) => ({ spec: { selectors: [{ cel: { expression } }] } })
const slice = (more: object) => ({
  spec: { driver: 'gpu.example.com', pool: { name: 'p', resourceSliceCount: 1 }, nodeName: 'n', ...more },
})
const allocated = (result: object, more: object = {}) => ({
  ...claim({}),
  status: {
    allocation: { devices: { results: [{ request: 'gpu', driver: 'gpu.example.com', pool: 'p', device: 'd', ...result }] } },
    ...more,
  },
})

describe('resource.k8s.io', () => {
  testValidation('resource.k8s.io/deviceclasses', [
    [
      'a selector can use the device variable',
      selecting('device.attributes["gpu.example.com"].memory > 5 && device.capacity["a.b"].c.isGreaterThan(quantity("1"))'),
    ],
    [
      'a selector can loop over all attributes',
      selecting('device.attributes.exists(d, device.attributes[d].exists(n, device.attributes[d][n].matches("^a+$") && n.contains(d)))'),
    ],
    ['a selector can bind a variable', selecting('cel.bind(gpu, device.attributes["a.b"], gpu.model.contains("a100") && gpu.count > 1)')],
    ['a selector cannot use other variables', selecting('object.spec'), 'Invalid spec.selectors[0].cel.expression'],
    ['a selector must return a bool', selecting('1 + 1'), 'Invalid spec.selectors[0].cel.expression'],
  ])
  testValidation('resource.k8s.io/resourceclaims', [
    [
      'constraints are about an attribute with a domain',
      claim({ constraints: [{ matchAttribute: 'a' }, {}] }),
      'Invalid spec.devices.constraints[0].matchAttribute',
      'Required spec.devices.constraints[1]',
    ],
    [
      'the domain in a constraint is lowercase',
      claim({ constraints: [{ distinctAttribute: 'Example.com/a' }] }),
      'Invalid spec.devices.constraints[0].distinctAttribute',
    ],
    ['configuration is for a driver', claim({ config: [{}] }), 'Required spec.devices.config[0].opaque'],
  ])
  const template = (metadata: object, more: object = {}) => ({ spec: { metadata, spec: { ...claim({}).spec, ...more } } })
  testValidation('resource.k8s.io/resourceclaimtemplates', [
    ['labels are copied to claims, names are not', template({ labels: { a: 'b' }, name: 'c' }), 'Forbidden spec.metadata.name'],
  ])
  testValidation(
    'resource.k8s.io/resourceclaimtemplates',
    [
      [
        'a template is immutable and is validated on update',
        template({ labels: { a: '-' } }),
        'Invalid spec',
        'Invalid spec.metadata.labels',
      ],
    ],
    template({}),
  )
  testValidation(
    'resource.k8s.io/resourceclaims',
    [
      ['an allocation can refer to a request', allocated({})],
      [
        'an allocation cannot refer to an unknown request',
        allocated({ request: 'cpu', pool: '' }),
        'Invalid status.allocation.devices.results[0].request',
        'Required status.allocation.devices.results[0].pool',
      ],
      [
        'only allocated devices can have a status',
        allocated({}, { devices: [{ driver: 'gpu.example.com', pool: 'p', device: 'e' }] }),
        'Invalid status.devices[0]',
      ],
      [
        'an address is in canonical form',
        allocated(
          {},
          { devices: [{ driver: 'gpu.example.com', pool: 'p', device: 'd', networkData: { ips: ['2001:db8::1/64', '2001:DB8::2/64'] } }] },
        ),
        'Invalid status.devices[0].networkData.ips[1]',
      ],
    ],
    claim({}),
    'status',
  )
  testValidation('resource.k8s.io/resourceslices', [
    ['a node selection is required', slice({ nodeName: undefined }), 'Required spec'],
    ['only one node selection is allowed', slice({ allNodes: true }), 'Invalid spec'],
    [
      'an attribute has one value',
      slice({ devices: [{ name: 'd', attributes: { a: { int: 1, version: '1' } } }] }),
      'Invalid spec.devices[0].attributes[a]',
      'Invalid spec.devices[0].attributes[a].version',
    ],
    [
      'only shared devices can have a request policy',
      slice({ devices: [{ name: 'd', capacity: { m: { value: '8', requestPolicy: {} } } }] }),
      'Forbidden spec.devices[0].capacity[m].requestPolicy',
    ],
    [
      'the items of an overlong set are not compared',
      slice({ devices: [{ name: 'd', consumesCounters: [{}, {}, {}] }] }),
      'TooMany spec.devices[0].consumesCounters',
    ],
    [
      'a path has only the ends of a long key',
      slice({ devices: [{ name: 'd', capacity: { ['m'.repeat(200)]: { value: '8', requestPolicy: {} } } }] }),
      'TooLong spec.devices[0].capacity',
      `Forbidden spec.devices[0].capacity[${'m'.repeat(47)}...${'m'.repeat(46)}].requestPolicy`,
    ],
    [
      'the default request must be in the valid range',
      slice({
        devices: [
          {
            name: 'd',
            allowMultipleAllocations: true,
            capacity: { m: { value: '8', requestPolicy: { default: '1', validRange: { min: '2', max: '4' } } } },
          },
        ],
      }),
      'Invalid spec.devices[0].capacity[m].requestPolicy.validRange.default',
    ],
  ])
})
