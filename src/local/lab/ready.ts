/** Waits until a lab's nodes and system pods are ready. */
import type { Node, Pod } from '../../api/types/core-v1.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { Host } from '../namespaces/host.js'
import { isReady } from '../ready.js'
import type { Progress } from '../up.js'
import { connectToLab } from './kubeconfig.js'
import type { Lab } from './lab.js'

export interface ReadyOptions {
  readonly nodes: readonly Host[]
  /** Whether to wait for the pods in kube-system too. In an existing cluster, the user may have broken them on purpose. */
  readonly systemPods: boolean
  readonly waitMs: number
  readonly progress: Progress
  readonly signal: AbortSignal
}

const pollMs = 500
const requestTimeoutMs = 3_000

export async function untilReady(lab: Lab, { nodes, systemPods, waitMs, progress, signal }: ReadyOptions): Promise<void> {
  const { clock } = lab.context
  const deadline = clock.monotonic() + waitMs
  const bootIds = new Map<string, string>()
  for (const host of nodes) bootIds.set(host.name, (await host.read('/proc/sys/kernel/random/boot_id')).trim())
  for (;;) {
    const missing = await findMissing(lab, bootIds, systemPods)
    if (missing.length === 0) return
    const text = missing.slice(0, 5).join(', ')
    if (clock.monotonic() > deadline)
      throw new QuorateError('NotReady', `timed out waiting for cluster "${lab.state.name}" to be Ready: ${text}`, {
        remedy: `The cluster is still running. To find the cause, run \`quorate status ${lab.state.name}\` and \`${lab.command('doctor')}\`.`,
      })
    progress.working(`Waiting for ${text}`)
    await clock.sleep(pollMs, signal)
  }
}

/** Connects again each time, because the virtual IP can move. */
async function findMissing(lab: Lab, bootIds: ReadonlyMap<string, string>, systemPods: boolean): Promise<string[]> {
  const client = connectToLab(lab)
  const signal = AbortSignal.timeout(requestTimeoutMs)
  try {
    const { items } = await client.resource<Node>(resources.nodes).list({ signal })
    const nodes = unreadyNodes(items, bootIds)
    return nodes.length > 0 || !systemPods ? nodes : await unreadyPods(client, items.length, signal)
  } catch (error) {
    return [`the API (${messageOf(error)})`]
  } finally {
    await client.close()
  }
}

/** A Ready condition from before the host's last boot does not count. */
export function unreadyNodes(nodes: readonly Node[], bootIds: ReadonlyMap<string, string>): string[] {
  const isCurrent = ({ metadata, status }: Node): boolean => status?.nodeInfo?.bootID === bootIds.get(metadata.name ?? '')
  const ready = new Set(nodes.filter((node) => isReady(node) && isCurrent(node)).map(({ metadata }) => metadata.name))
  return [...bootIds.keys()].filter((name) => !ready.has(name))
}

async function unreadyPods(client: Client, nodeCount: number, signal: AbortSignal): Promise<string[]> {
  const { items } = await client.resource<Pod>(resources.pods).list({ namespace: 'kube-system', signal })
  const pods = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined)
  const unready = pods.filter(({ status }) => !status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True'))
  if (unready.length > 0) return unready.map(({ metadata }) => `pod ${metadata.name}`)
  const dnsNodes = new Set(pods.filter(({ metadata }) => metadata.labels?.['k8s-app'] === 'kube-dns').map(({ spec }) => spec?.nodeName))
  return dnsNodes.size < Math.min(2, nodeCount) ? ['the CoreDNS replicas to run on separate nodes'] : []
}
