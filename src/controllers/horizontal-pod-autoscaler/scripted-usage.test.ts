import { expect, it } from 'vitest'
import { measuredDefaultUsage, scriptedUsage } from './scripted-usage.js'

const spec = { containers: [{ name: 'app' }, { name: 'proxy' }] }
const podWith = (key: string) => ({ metadata: { annotations: { [`sim.quorate.dev/${key}`]: '1' } }, spec })
const current = { averageValue: '999m' }
const cpu = { resource: { name: 'cpu', current } }
const appCpu = { containerResource: { name: 'cpu', container: 'app', current } }

it.each([
  ['cpu', cpu, true],
  ['proxy.cpu', cpu, true],
  ['memory', cpu, false],
  ['cpu', appCpu, true],
  ['app.cpu', appCpu, true],
  ['proxy.cpu', appCpu, false],
  ['cpu', { external: {} }, false],
])('the key %s scripts the metric %j: %s', (key, metric, expected) => {
  expect(scriptedUsage(podWith(key), metric)).toEqual(expected ? [1000] : [])
})

it.each([
  [cpu, { metadata: {}, spec }, true],
  [appCpu, { metadata: {}, spec }, true],
  [cpu, podWith('cpu'), false],
  [{ resource: { name: 'cpu', current: { averageValue: '2m' } } }, podWith('cpu'), true],
  [{ external: {} }, { metadata: {}, spec }, false],
  [cpu, { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' }, spec }, false],
  [cpu, { metadata: {}, spec, status: { phase: 'Failed' } }, false],
])('the metric %j reads the default usage of %j: %s', (metric, pod, expected) => {
  expect(measuredDefaultUsage(metric, [podWith('cpu'), pod])).toBe(expected)
})

it.each([
  ['500m', { containers: [{ name: 'app', resources: { limits: { cpu: '500m' } } }] }, false],
  ['500m', { containers: [{ name: 'app' }], resources: { limits: { cpu: '500m' } } }, false],
  ['2m', { containers: [{ name: 'app', resources: { limits: { cpu: '500m' } } }] }, true],
])('%s is the default usage of a scripted pod with the limits of %j: %s', (averageValue, limited, expected) => {
  const metric = { resource: { name: 'cpu', current: { averageValue } } }
  expect(measuredDefaultUsage(metric, [{ ...podWith('cpu'), spec: limited }])).toBe(expected)
})
