import { describe, expect, it } from 'vitest'
import { Metrics } from '../base/metrics.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { ProxyHealth } from './health/proxy-health.js'
import { proxyMetrics } from './proxy-metrics.js'
import { healthPages, metricPages } from './pages.js'
import { configOf } from './config.js'

describe('the HTTP server of kube-proxy', () => {
  it('fails both health checks for a late sync, and only /healthz for a node being deleted (KEP-3836)', async () => {
    const clock = new VirtualClock()
    const health = new ProxyHealth(clock, 60_000)
    const metrics = new Metrics()
    const pages = healthPages(health, proxyMetrics(metrics, ['IPv4']))
    const ask = (path: string) => pages(path)?.status
    expect([ask('/healthz'), ask('/livez'), ask('/other')]).toEqual([200, 200, undefined])
    health.syncNode({ metadata: { name: 'n' }, spec: { taints: [{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }] } })
    expect([ask('/healthz'), ask('/livez')]).toEqual([503, 200])
    expect(JSON.parse(String(pages('/healthz')?.body))).toMatchObject({ nodeEligible: false })
    health.syncNode({ metadata: { name: 'n' } })
    health.queued('IPv4')
    await clock.advance(59_999)
    expect(ask('/livez')).toBe(200)
    await clock.advance(1)
    expect([ask('/healthz'), ask('/livez')]).toEqual([503, 503])
    health.updated('IPv4')
    expect(ask('/livez')).toBe(200)
    expect(metrics.text()).toContain('kubeproxy_proxy_healthz_total{code="503"} 3')
  })

  it('serves its mode, configuration and metrics', () => {
    const pages = metricPages(configOf({ clusterCIDR: '10.1.0.0/16' }, ''), (path) => ({ status: 200, type: 'text/plain', body: path }))
    expect(pages('/proxyMode')).toMatchObject({ status: 200, body: 'nftables' })
    expect(JSON.parse(String(pages('/configz')?.body))).toMatchObject({ 'kubeproxy.config.k8s.io': { clusterCIDR: '10.1.0.0/16' } })
    expect(pages('/metrics')?.body).toBe('/metrics')
  })
})
