/** Measures the memory of a kubelet with 30 pods on containerd, run as `quorate init` and `join` run it. Needs root. */
import { readFileSync } from 'node:fs'
import { pauseName } from '../src/local/linux/container-host/pause-image.js'
import { packageDir, startControlPlane, startKubelet } from '../test/support/hosts/control-plane.js'
import { missingForHosts, openFabric } from '../test/support/hosts/hosts.js'
import { clock, figure, until } from './processes.js'
import { skip } from './requirements.js'

const count = 30
/** The time after which the garbage from startup has been collected. */
const settleMs = 15_000

const podOf = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: { automountServiceAccountToken: false, containers: [{ name: 'main', image: pauseName }] },
})

async function main(): Promise<void> {
  const why = missingForHosts('kubectl')
  if (why) return skip(why)
  const fabric = await openFabric({ binds: [packageDir] })
  try {
    const host = await fabric.addHost('node', { bridgeCni: '10.244.0.0/24' })
    const cluster = await startControlPlane(host, { nodes: ['node'] })
    const kubelet = await startKubelet(cluster, host)
    const account = async () => (await cluster.tryKubectl(['get', 'serviceaccount', 'default'])).code === 0
    await until('the default account', 30_000, account)
    const items = Array.from({ length: count }, (_, at) => podOf(`pod-${at}`))
    await cluster.kubectl(['create', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
    await cluster.kubectl(['wait', 'pod', '--all', '--for=condition=Ready', '--timeout=120s'])
    await clock.sleep(settleMs)
    const status = readFileSync(host.path(`/proc/${kubelet.pid}/status`), 'utf8')
    figure(`memory of a kubelet with ${count} pods`, Number(/^VmRSS:\s+(\d+)/m.exec(status)?.[1]) / 1024, 'MiB')
  } finally {
    await fabric.close()
  }
}

void main()
