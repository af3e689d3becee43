import { expect, it } from 'vitest'
import type { UnknownObject } from '../object.js'
import { builtinResources } from '../registry.js'
import { tableOf } from './table.js'

const nowMs = Date.parse('2026-01-01T01:00:00Z')
const madeAt = (minute: number) => `2026-01-01T00:${String(minute).padStart(2, '0')}:00Z`

/** The named cells of each row. */
function cells(resource: string, columns: readonly string[], objects: readonly object[]): unknown[][] {
  const info = builtinResources().find((each) => each.resource === resource)
  if (!info) throw new Error(resource)
  const named = objects.map((object, i) => ({ metadata: { name: `o${i}`, creationTimestamp: madeAt(0) }, ...object }) as UnknownObject)
  const { rows } = tableOf(info, named, {}, { nowMs, includeObject: 'None', isList: true }) as { rows: { cells: unknown[] }[] }
  return rows.map((row) => columns.map((name) => row.cells[info.columns.findIndex((column) => column.name === name)]))
}

const terminated = (exitCode: number, reason?: string) => ({ state: { terminated: { exitCode, reason } }, restartCount: 1 })
const running = { ready: true, state: { running: {} }, restartCount: 0 }
const pod = (status: object, spec: object = {}) => ({ kind: 'Pod', spec: { containers: [{ name: 'a' }, { name: 'b' }], ...spec }, status })

it.each([
  ['a phase', pod({ phase: 'Pending' }), ['0/2', 'Pending', '0']],
  ['one failed, one runs', pod({ containerStatuses: [terminated(1, 'Error'), running] }), ['1/2', 'Error', '1']],
  ['one done, one runs', pod({ containerStatuses: [terminated(0, 'Completed'), running] }), ['1/2', 'NotReady', '1']],
  [
    'one done, one runs, with a second Ready condition',
    pod({
      conditions: ['False', 'True'].map((status) => ({ type: 'Ready', status })),
      containerStatuses: [terminated(0, 'Completed'), running],
    }),
    ['1/2', 'Running', '1'],
  ],
  ['one done after a failure', pod({ containerStatuses: [terminated(0, 'Completed'), terminated(137)] }), ['0/2', 'ExitCode:137', '2']],
  [
    'an init container at work',
    pod({ initContainerStatuses: [{ ...terminated(1), name: 'i' }] }, { initContainers: [{ name: 'i' }] }),
    ['0/2', 'Init:ExitCode:1', '1'],
  ],
  [
    'a sidecar that is up',
    pod(
      { phase: 'Running', initContainerStatuses: [{ ...running, name: 's', started: true }], containerStatuses: [running, running] },
      { initContainers: [{ name: 's', restartPolicy: 'Always' }] },
    ),
    ['3/3', 'Running', '0'],
  ],
])('shows a pod: %s', (_, object, expected) => {
  expect(cells('pods', ['Ready', 'Status', 'Restarts'], [object])).toEqual([expected])
})

it.each([
  [
    'horizontalpodautoscalers',
    'Targets',
    {
      spec: {
        metrics: [
          { type: 'Resource', resource: { name: 'cpu', target: { averageUtilization: 80 } } },
          { type: 'External', external: { target: { averageValue: '30' } } },
          { type: 'Pods', pods: { target: { averageValue: '1k' } } },
        ],
      },
    },
    'cpu: <unknown>/80%, <unknown>/30 (avg) + 1 more...',
  ],
  // The count of a series takes precedence, even if it is zero.
  ['events', 'Count', { involvedObject: {}, count: 3, series: {} }, 0],
  ['events', 'Last Seen', { involvedObject: {}, lastTimestamp: madeAt(0), series: {} }, '<unknown>'],
  ['endpointslices', 'Ports', { ports: [{ name: '' }] }, '<unset>'],
  ['endpointslices', 'Endpoints', { endpoints: [{ addresses: ['192.0.2.1'] }] }, '192.0.2.1'],
  ['csidrivers', 'TokenRequests', { spec: { tokenRequests: [{ audience: '' }] } }, ''],
  ['persistentvolumes', 'Access Modes', { spec: { accessModes: ['ReadWriteMany', 'ReadWriteOnce'] } }, 'RWO,RWX'],
  [
    'validatingadmissionpolicybindings',
    'ParamRef',
    {
      spec: {
        paramRef: { selector: { matchLabels: { b: '1', a: '2' }, matchExpressions: [{ key: 'c', operator: 'In', values: ['x', 'y'] }] } },
      },
    },
    '&LabelSelector{MatchLabels:map[string]string{a: 2,b: 1,},MatchExpressions:[]LabelSelectorRequirement{LabelSelectorRequirement{Key:c,Operator:In,Values:[x y],},},}',
  ],
  ['ingresses', 'Hosts', { spec: { rules: [{ host: 'a' }, {}, { host: 'b' }, { host: 'c' }, { host: 'd' }] } }, 'a,b,c + 2 more...'],
  ['endpoints', 'Endpoints', { subsets: [{ addresses: [{ ip: 'fd00::1' }], ports: [{ port: 80 }] }] }, '[fd00::1]:80'],
  ['certificatesigningrequests', 'Condition', { status: { conditions: [{ type: 'Failed' }] } }, 'Pending,Failed'],
  ['nodes', 'Status', { status: { conditions: ['True', 'False'].map((status) => ({ type: 'Ready', status })) } }, 'NotReady'],
  [
    'nodes',
    'Roles',
    { metadata: { labels: { 'node-role.kubernetes.io/worker': '', 'kubernetes.io/role': 'worker', 'node-role.kubernetes.io/gpu': '' } } },
    'gpu,worker',
  ],
  [
    'ipaddresses',
    'ParentRef',
    { spec: { parentRef: { group: 'Example.com', resource: 'Gateways', name: 'A' } } },
    'gateways.example.com/A',
  ],
  ['priorityclasses', 'Global-Default', {}, false],
  [
    'controllerrevisions',
    'Controller',
    { metadata: { ownerReferences: [{ controller: true, apiVersion: '/v1', kind: 'Pod', name: 'a' }] } },
    'pod/a',
  ],
  ['resourceslices', 'Driver', { spec: { driver: 'gpu.example.com' } }, 'gpu.example.com'],
])('shows %s: %s', (resource, column, object, expected) => {
  expect(cells(resource, [column], [object])).toEqual([[expected]])
})

it.each([
  ['the newest', [1, 3, 2], ['c0', 'c1 (default)', 'c2']],
  ['the first by name of the newest', [1, 3, 3], ['c0', 'c1 (default)', 'c2']],
])('marks only the default StorageClass that is in effect: %s', (_, minutes, expected) => {
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' }
  const classes = minutes.map((minute, i) => ({ metadata: { name: `c${i}`, annotations, creationTimestamp: madeAt(minute) } }))
  expect(cells('storageclasses', ['Name'], classes).flat()).toEqual(expected)
})

it('lists FlowSchemas by matching precedence', () => {
  const schemas = [500, 100].map((matchingPrecedence) => ({ spec: { matchingPrecedence } }))
  expect(cells('flowschemas', ['Name'], schemas)).toEqual([['o1'], ['o0']])
})

it('shows the current value of a metric only from a status of the same source', () => {
  const spec = { metrics: [{ type: 'Object', object: { target: { value: '2' } } }] }
  const statuses = [{ external: { current: { value: '1' } } }, { object: { current: {} } }, { object: { current: { value: '1' } } }]
  const autoscalers = statuses.map((status) => ({ apiVersion: 'autoscaling/v2', spec, status: { currentMetrics: [status] } }))
  expect(cells('horizontalpodautoscalers', ['Targets'], autoscalers).flat()).toEqual(['<unknown>/2', '<nil>/2', '1/2'])
})
