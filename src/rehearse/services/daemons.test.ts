import { expect, it } from 'vitest'
import { servesOnlyItsNode } from './daemons.js'

const container = (ports, image = 'agent') => ({ image, ports })
const metrics = { name: 'metrics', hostPort: 9100 }

it.each([
  ['has no port', [container()], [], true],
  ['has a port in its pod only', [container([{ containerPort: 80 }])], [], true],
  ['has a host port for metrics', [container([metrics])], [], true],
  ['has another host port', [container(), container([metrics, { hostPort: 80 }])], [], false],
  ['is an exporter', [container([{ hostPort: 80 }], 'node-exporter')], [{ ports: [{}] }], true],
  ['has a shared Service', [container()], [{ clusterIP: 'None' }, { ports: [{ name: 'health' }, {}] }], false],
  ['has a headless Service', [container()], [{ clusterIP: 'None', ports: [{}] }], true],
  ['has a local Service', [container()], [{ internalTrafficPolicy: 'Local', ports: [{}] }], true],
  ['has a Service for probes', [container()], [{ ports: [{ name: 'probe' }] }], true],
  ['has a Service without ports', [container()], [{}], true],
  ['has no pod', undefined, [], true],
])('a DaemonSet that %s', (_, containers, specs, isLocal) => {
  const pods = containers ? [{ spec: { containers } }] : []
  const services = specs.map((spec) => ({ service: { spec } }))
  expect(servesOnlyItsNode({ kind: 'DaemonSet', pods }, services)).toBe(isLocal)
  expect(servesOnlyItsNode({ kind: 'Deployment', pods }, services)).toBe(false)
})
