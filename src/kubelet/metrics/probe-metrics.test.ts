import { expect, test } from 'vitest'
import type { ProbeTarget } from '../probes/prober.js'
import { ProbeMetrics } from './probe-metrics.js'

const probed = (name: string) => ({ uid: `uid-${name}`, pod: { metadata: { name, namespace: 'default' } } })
const target: ProbeTarget = { kind: 'Readiness', probe: {}, podIp: '', timeoutMs: 1_000, uid: '', container: { name: 'main' } }

test('counts results by pod, does not time failures, and drops the series of removed pods', () => {
  const probes = new ProbeMetrics()
  probes.recordResult(probed('a'), target, 'successful', 0.1)
  probes.recordResult(probed('a'), target, 'failed', 1)
  probes.recordResult(probed('b'), target, 'unknown', 0.2)
  const labels = (name: string) => `container="main",pod="${name}",namespace="default"`
  const text = probes.text()
  expect(text).toContain(`prober_probe_total{probe_type="Readiness",result="successful",${labels('a')},pod_uid="uid-a"} 1\n`)
  expect(text).toContain(`prober_probe_total{probe_type="Readiness",result="failed",${labels('a')},pod_uid="uid-a"} 1\n`)
  expect(text).toContain(`prober_probe_duration_seconds_count{probe_type="Readiness",${labels('a')}} 1\n`)
  probes.forget(probed('a'))
  expect(probes.text()).not.toContain('pod="a"')
  expect(probes.text()).toContain('pod="b"')
})
