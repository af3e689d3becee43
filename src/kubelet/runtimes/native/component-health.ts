/** Probes the /healthz of a control plane component on this host. */
import { scaled } from '../../../base/timeout-scale.js'
import { networkProbe } from './network-probe.js'
import type { HostedHealth } from '../../../client/hosted.js'

const timeoutMs = 20_000

/** Rejects if the component is unhealthy. A component in this process is checked directly, because it may not use the standard `port`. */
export async function probeComponent(component: string, port: number, hosted: HostedHealth | undefined): Promise<void> {
  const network = networkProbe({ hosted: () => hosted?.find(component) })
  const target = { container: { name: component }, podIp: '127.0.0.1', uid: '', timeoutMs: scaled(timeoutMs) }
  try {
    await network.probe({ ...target, kind: 'Readiness', probe: { httpGet: { scheme: 'HTTPS', port, path: '/healthz' } } })
  } finally {
    network.close()
  }
}
