import { expect, test } from 'vitest'
import { metricsRequestOf } from './api.js'
import { readPage, UsageStore } from './usage.js'

const page = (atMs: number, cpu: number, started = 5) => `# HELP node_cpu_usage_seconds_total [STABLE] Cumulative cpu time
node_cpu_usage_seconds_total ${cpu * 10} ${atMs}
node_memory_working_set_bytes 1.048576e+06 ${atMs}
container_cpu_usage_seconds_total{container="main",namespace="shop",pod="web"} ${cpu} ${atMs}
container_memory_working_set_bytes{container="main",namespace="shop",pod="web"} 2048 ${atMs}
container_start_time_seconds{container="main",namespace="shop",pod="web"} ${started}
pod_cpu_usage_seconds_total{namespace="shop",pod="web"} 1 ${atMs}
`

test('CPU is the rate between two samples, and memory is the latest value', () => {
  const store = new UsageStore()
  store.record('n1', readPage(page(1_000, 1), 0))
  expect(store.node('n1')).toBeUndefined()
  store.record('n1', readPage(page(1_000, 1), 0))
  expect(store.ready, 'the same page twice says nothing').toBe(false)
  store.record('n1', readPage(page(11_000, 1.5), 0))
  expect(store.node('n1')).toEqual({
    timestamp: '1970-01-01T00:00:11Z',
    window: '10s',
    usage: { cpu: '500000000n', memory: '1024Ki' },
  })
  expect(store.pods()).toMatchObject([
    { namespace: 'shop', name: 'web', containers: [{ name: 'main', usage: { cpu: '50000000n', memory: '2Ki' } }] },
  ])
})

test('a restarted container needs a new window, and a deleted node is dropped', () => {
  const store = new UsageStore()
  store.record('n1', readPage(page(1_000, 100), 0))
  store.record('n1', readPage(page(11_000, 101, 9), 0))
  expect(store.pods()).toEqual([])
  expect(store.nodes()).toEqual(['n1'])
  store.keep(new Set())
  expect(store.nodes()).toEqual([])
})

test('a path has no namespace for nodes, and needs one for a single pod', () => {
  const base = '/apis/metrics.k8s.io/v1beta1'
  expect(metricsRequestOf(`${base}/nodes/n1`)).toEqual({ version: 'v1beta1', resource: 'nodes', namespace: '', name: 'n1' })
  expect(metricsRequestOf('/apis/metrics.k8s.io/v1/namespaces/shop/pods')).toEqual({
    version: 'v1',
    resource: 'pods',
    namespace: 'shop',
    name: '',
  })
  for (const path of ['/namespaces/shop/nodes', '/pods/web', '/things', '']) expect(metricsRequestOf(base + path)).toBeUndefined()
})
