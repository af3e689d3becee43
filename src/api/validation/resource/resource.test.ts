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

describe('ResourceSlices', () => {
  const device = (more: object) => slice({ devices: [{ name: 'd', ...more }] })
  const attribute = (a: object, more: object = {}) => device({ attributes: { a, ...more } })
  const numbers = (length: number) => Array.from({ length }, (_, i) => i)
  const withLists = (count: number) => slice({ devices: numbers(count).map((i) => ({ name: `d${i}`, attributes: { a: { ints: [i] } } })) })
  const consuming = (m: object) => device({ consumesCounters: [{ counterSet: 's', counters: { m } }] })
  const sharing = (counters: object) => slice({ sharedCounters: [{ name: 's', counters }] })
  const term = { matchExpressions: [{ key: 'a', operator: 'Exists' }] }
  const placed = (...nodeSelectorTerms: object[]) =>
    slice({ nodeName: undefined, perDeviceNodeSelection: true, devices: [{ name: 'd', nodeSelector: { nodeSelectorTerms } }] })
  const at = 'spec.devices[0]'
  testValidation('resource.k8s.io/resourceslices', [
    ['attributes can have 48 values', attribute({ ints: numbers(46) }, { b: { strings: ['x'] }, c: { versions: ['1.2.3'] } })],
    ['attributes cannot have more values', attribute({ ints: numbers(48) }, { b: { bool: true } }), `Invalid ${at}`],
    ['an attribute is a value or a list', attribute({ int: 1, ints: [1] }), `Invalid ${at}.attributes[a]`],
    ['a value beside a full list is one error', attribute({ int: 1, ints: numbers(48) }), `Invalid ${at}.attributes[a]`],
    ['the strings of a list are short', attribute({ strings: ['x', 'y'.repeat(65)] }), `TooLong ${at}.attributes[a].strings[1]`],
    [
      'a version number has up to 18 digits',
      attribute({ versions: [`${'1'.repeat(18)}.0.0`, `${'1'.repeat(19)}.0.0`] }),
      `Invalid ${at}.attributes[a].versions[1]`,
    ],
    ['64 devices can have lists', withLists(64)],
    ['65 devices cannot have lists', withLists(65), 'TooMany spec.devices'],
    ['a name has at most one slash', device({ attributes: { 'a/b/c': { int: 1 } } }), `Invalid ${at}.attributes`],
    ["a device's node selector can have one term", placed(term)],
    ["a device's node selector cannot have two terms", placed(term, term), `Invalid ${at}.nodeSelector.nodeSelectorTerms`],
    ['a device can consume nothing of a counter', consuming({ value: '0' })],
    ['a consumed counter needs a value', consuming({}), `Invalid ${at}.consumesCounters[0].counters[m]`],
    ['a consumed counter is not negative', consuming({ value: '-1' }), `Invalid ${at}.consumesCounters[0].counters[m].value`],
    ['a shared counter is not negative', sharing({ m: { value: '-1' } }), 'Invalid spec.sharedCounters[0].counters[m].value'],
    ['both node operations can be skipped', slice({ skipNodeOperations: ['NodePrepareResources', 'NodeUnprepareResources'] })],
    ['preparation alone cannot be skipped', slice({ skipNodeOperations: ['NodePrepareResources'] }), 'Invalid spec.skipNodeOperations'],
    [
      'skipped operations are known and unique',
      slice({ skipNodeOperations: ['*', '*', 'Other'] }),
      'Duplicate spec.skipNodeOperations[1]',
      'NotSupported spec.skipNodeOperations[2]',
    ],
  ])
  const stored = { attributes: { 'a/b/c': { int: 1 } } }
  testValidation(
    'resource.k8s.io/resourceslices',
    [
      ['unchanged devices stay valid', { spec: { ...device(stored).spec, skipNodeOperations: ['*'] } }],
      ['changed devices are validated again', device({ ...stored, bindsToNode: true }), `Invalid ${at}.attributes`],
    ],
    device(stored),
  )
  testValidation(
    'resource.k8s.io/resourceslices',
    [['an unchanged counter stays valid', sharing({ m: { value: '-1' }, n: { value: '1' } })]],
    sharing({ m: { value: '-1' } }),
  )
})

describe('capacities', () => {
  const requesting = (requests: object) => claim({ requests: [{ name: 'gpu', exactly: { ...exactly, capacity: { requests } } }] })
  const many = (length: number) => Object.fromEntries(Array.from({ length }, (_, i) => [`c${i}`, '0']))
  const at = 'spec.devices.requests[0].exactly.capacity.requests'
  testValidation('resource.k8s.io/resourceclaims', [
    ['a request can name 32', requesting(many(32))],
    ['a request cannot name more', requesting(many(33)), `TooMany ${at}`],
    ['a request has valid names and amounts', requesting({ 'a-b': '1', m: '-1' }), `Invalid ${at}`, `Invalid ${at}[m]`],
  ])
  const result = 'status.allocation.devices.results[0]'
  testValidation(
    'resource.k8s.io/resourceclaims',
    [
      ['an allocation can consume capacity and skip operations', allocated({ consumedCapacity: { m: '1' }, skipNodeOperations: ['*'] })],
      [
        'an allocation has the same limits as a request and a slice',
        allocated({ consumedCapacity: { m: '-1' }, skipNodeOperations: ['NodePrepareResources'] }),
        `Invalid ${result}.consumedCapacity[m]`,
        `Invalid ${result}.skipNodeOperations`,
      ],
    ],
    claim({}),
    'status',
  )
})

describe('DeviceTaintRules', () => {
  const rule = (deviceSelector: object) => ({ spec: { deviceSelector, taint: { key: 'k', effect: 'NoSchedule' } } })
  testValidation('resource.k8s.io/devicetaintrules', [
    ['a rule can select all devices', rule({ all: true })],
    ['all cannot be false', rule({ all: false }), 'Invalid spec.deviceSelector.all'],
    ['all excludes the other fields', rule({ all: true, pool: 'p' }), 'Forbidden spec.deviceSelector.pool'],
  ])
})
