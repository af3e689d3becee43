/** Restarts the components that have read a changed certificate, and grades whether they work. */
import { ignoreNotFound } from '../../../api/status.js'
import { sh } from '../../../base/shell-word.js'
import { nodeLeaseNamespace } from '../../../api/well-known.js'
import { resources } from '../../../client/resources.js'
import type { Bench, Machines } from '../../drill.js'
import { until } from '../../judge.js'
import { restoreFiles } from '../host-files.js'

const startMs = 180_000

export const firstWorker = ({ machines }: Bench): string => machines.workers[0] ?? ''
export const needsWorker = ({ workers }: Machines): string | undefined => (workers.length === 0 ? 'it needs a worker' : undefined)

/** Restarts static pods. The kubelet restarts too, so that it reads the manifests again and forgets its back-off delays. */
export async function restartPods({ machines }: Bench, nodes: readonly string[], ...components: readonly string[]): Promise<void> {
  const script = sh`systemctl stop kubelet; crictl ps -q --name ${`^(${components.join('|')})$`} | xargs -r crictl stop; systemctl start kubelet`
  await Promise.all(nodes.map((node) => machines.shell(node, script)))
}

/** Returns a symptom for each component that is not ready on every control plane node. */
export async function notReady({ machines }: Bench, ...components: readonly string[]): Promise<string[]> {
  const symptoms = components.map(async (component) =>
    (await machines.without(component)).map((node) => `${component} on ${node} is not ready`),
  )
  return (await Promise.all(symptoms)).flat()
}

export function untilReady(bench: Bench, ...components: readonly string[]): Promise<void> {
  return until(bench, `start ${components.join(' and ')}`, async () => (await notReady(bench, ...components)).length === 0, startMs)
}

/** Restores the saved files, and restarts the static pods that have read them. */
export async function restorePods(bench: Bench, nodes: readonly string[], ...components: readonly string[]): Promise<void> {
  await restoreFiles(bench)
  await restartPods(bench, nodes, ...components)
  await untilReady(bench, ...components)
}

async function leaseOf({ client }: Bench, node: string): Promise<string> {
  return (await ignoreNotFound(client.resource(resources.leases).get(nodeLeaseNamespace, node)))?.spec?.renewTime ?? ''
}

/** Restarts a kubelet, and records its last heartbeat for `hasReported`. */
export async function restartKubelet(bench: Bench, node: string): Promise<void> {
  await bench.machines.shell(node, 'systemctl stop kubelet')
  try {
    bench.notes.set('heartbeat', await leaseOf(bench, node))
  } finally {
    await bench.machines.shell(node, 'systemctl start kubelet')
  }
}

/** Returns whether the kubelet has renewed its Lease since `restartKubelet`. A Node stays Ready for a while without that. */
export async function hasReported(bench: Bench, node: string): Promise<boolean> {
  return (await leaseOf(bench, node)) > (bench.notes.get('heartbeat') ?? '')
}

export async function restoreKubelet(bench: Bench, node: string): Promise<void> {
  await restoreFiles(bench)
  await restartKubelet(bench, node)
  await until(bench, `get a heartbeat from ${node}`, () => hasReported(bench, node))
}
