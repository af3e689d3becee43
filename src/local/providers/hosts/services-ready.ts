/** Waits until Services and the cluster's DNS work again in an existing lab. */
import { isReady } from '../../../api/conditions.js'
import { ignoreNotFound } from '../../../api/status.js'
import type { Pod, Service } from '../../../api/types/core-v1.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { poll } from '../../../base/poll.js'
import { scaled } from '../../../base/timeout-scale.js'
import { resources } from '../../../client/resources.js'
import type { Host } from './driver.js'
import { connectToLab } from './kubeconfig.js'
import type { Lab } from './lab.js'
import type { ReadyOptions } from './ready.js'

const pollMs = 500
const requestTimeoutMs = 3_000
const labelSelector = 'k8s-app in (kube-dns,kube-proxy,quorate-network)'

/** The time of each node's last boot, in milliseconds, by the node's name. */
type BootTimes = ReadonlyMap<string, number>

export async function untilServicesWork(lab: Lab, { nodes, waitMs, progress, signal }: Omit<ReadyOptions, 'systemPods'>): Promise<void> {
  // The user may not have installed kube-proxy's replacement yet.
  if (lab.state.settings?.noKubeProxy) return
  const bootTimes = new Map(await Promise.all(nodes.map(async (host) => [host.name, await bootTimeOf(host)] as const)))
  const check = async (): Promise<string[]> => {
    const found = await findMissing(lab, nodes, bootTimes)
    if (found.length > 0) progress.working(`Waiting for ${found.join(', ')}`)
    return found
  }
  const polling = { clock: lab.context.clock, timeoutMs: waitMs, intervalMs: pollMs, signal }
  const missing = await poll(polling, check, (found) => found.length === 0)
  if (missing.length > 0)
    throw new QuorateError(
      'NotReady',
      `Services or DNS do not work in cluster "${lab.state.name}": timed out waiting for ${missing.join(', ')}`,
      {
        remedy: `The cluster is running. Run \`${lab.command('doctor')}\` to find the cause. To start a lab that you broke on purpose, pass --wait 0.`,
      },
    )
}

/** Each boot mounts a new file at this path. */
async function bootTimeOf(host: Host): Promise<number> {
  return Number(await host.must(['stat', '--format=%Y', '/proc/sys/kernel/random/boot_id'])) * 1000
}

async function findMissing(lab: Lab, nodes: readonly Host[], bootTimes: BootTimes): Promise<string[]> {
  const client = connectToLab(lab)
  const signal = AbortSignal.timeout(scaled(requestTimeoutMs))
  try {
    const { items } = await client.resource<Pod>(resources.pods).list({ namespace: 'kube-system', labelSelector, signal })
    const pods = notReadySinceBoot(items, bootTimes)
    if (pods.length > 0) return pods.map(({ metadata }) => `pod ${metadata.name}`)
    if (!items.some(({ metadata }) => metadata.labels?.['k8s-app'] === 'kube-dns')) return []
    const service = await ignoreNotFound(client.resource<Service>(resources.services).get('kube-system', 'kube-dns', { signal }))
    const address = service?.spec?.clusterIP
    if (!address) return []
    const reached = await Promise.all(nodes.map((host) => reachesDns(host, address)))
    return nodes.filter((_, at) => !reached[at]).map(({ name }) => `the DNS Service on ${name}`)
  } catch (error) {
    return [`the API (${messageOf(error)})`]
  } finally {
    await client.close()
  }
}

/** Returns the pods on these nodes that are not ready. A pod keeps its status from before a reboot until its kubelet replaces it. */
export function notReadySinceBoot(pods: readonly Pod[], bootTimes: BootTimes): Pod[] {
  return pods.filter((pod) => {
    const { metadata, spec, status } = pod
    const bootMs = bootTimes.get(spec?.nodeName ?? '')
    if (bootMs === undefined || metadata.deletionTimestamp || status?.phase === 'Failed' || status?.phase === 'Succeeded') return false
    const isCurrent = status?.containerStatuses?.every(({ state }) => Date.parse(state?.running?.startedAt ?? '') >= bootMs)
    return !isCurrent || !isReady(pod)
  })
}

/** kube-proxy has no readiness probe. The connections are repeated, because its rules may still lead to a replica's old address. */
async function reachesDns(host: Host, address: string): Promise<boolean> {
  const script = 'for _ in {1..8}; do : < "/dev/tcp/$1/53" || exit; done'
  return (await host.exec(['bash', '-c', script, 'bash', address], { timeoutMs: requestTimeoutMs })).code === 0
}
