/** Waits until a lab's nodes and system pods are ready, as far as they can be without a pod network that the user has yet to install. */
import { isReady } from '../../../api/conditions.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { messageOf } from '../../../base/errors.js'
import { poll } from '../../../base/poll.js'
import { progressLimit } from '../../../base/progress-limit.js'
import { isRecord } from '../../../base/record.js'
import { scaled } from '../../../base/timeout-scale.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { cniConfDirectory } from '../../../manifests/host-paths.js'
import { isOtherConfig } from '../../../network/cni/conflist.js'
import type { Progress } from '../../config/options.js'
import { whyNotReady } from '../../status/status.js'
import { namesOf, notReadyInTime, type Unready, whyPodNotReady } from '../not-ready.js'
import { type Host, withPower } from './driver.js'
import { labConnection } from './kubeconfig.js'
import type { Lab } from './lab.js'

export interface ReadyOptions {
  readonly nodes: readonly Host[]
  /** Whether to wait for the pods in kube-system too. In an existing cluster, the user may have broken them on purpose. */
  readonly systemPods: boolean
  readonly waitMs: number
  readonly progress: Progress
  readonly signal: AbortSignal
  /** Throws if the nodes can never become ready. It is called every few seconds during the wait. */
  readonly assertPossible?: () => Promise<void>
}

const pollMs = 500
/** A compact node is Ready within a second or two of its `init` or `join`. */
const compactPollMs = 200
const assertEveryMs = 5_000
const requestTimeoutMs = 3_000

export async function untilReady(lab: Lab, { nodes, systemPods, waitMs, progress, signal, assertPossible }: ReadyOptions): Promise<void> {
  const { clock } = lab.context
  const { compact, noKubeProxy = false, kubeadm } = lab.state.settings ?? {}
  const bootIds = new Map<string, string | undefined>()
  for (const host of nodes) bootIds.set(host.name, lab.isNew ? undefined : (await host.read('/proc/sys/kernel/random/boot_id')).trim())
  const withoutNetwork = await needsPodNetwork(lab)
  // A compact cluster gets its second DNS replica with its second control plane node.
  const dnsNodesMax = compact && lab.hosts('control-plane').length === 1 ? 1 : 2
  const withoutDns = isRecord(kubeadm?.dns) && kubeadm.dns.disabled === true
  const expectation = { systemPods, withoutNetwork, withoutServices: withoutNetwork || noKubeProxy, withoutDns, dnsNodesMax }
  const { client } = labConnection(lab)
  let isLate = false
  const limit = progressLimit(clock, waitMs, () => {
    isLate = true
  })
  let assertedAtMs = clock.monotonic()
  const check = async (): Promise<Missing[]> => {
    if (clock.monotonic() - assertedAtMs >= assertEveryMs) {
      await assertPossible?.()
      assertedAtMs = clock.monotonic()
    }
    const found = await findMissing(client, bootIds, expectation)
    limit.reached(`${found.length} ${found[0]?.kind}`)
    if (found.length > 0) progress.working(`Waiting for ${namesOf(found)}`)
    return found
  }
  const polling = { clock, timeoutMs: Number.POSITIVE_INFINITY, intervalMs: compact ? compactPollMs : pollMs, signal }
  const missing = await poll(polling, check, (found) => found.length === 0 || isLate).finally(() => {
    limit.cancel()
    void client.close()
  })
  if (missing.length > 0) throw notReadyInTime(lab.state.name, missing, 'doctor')
}

/** Returns whether the lab has no built-in pod network, and no running node has the CNI configuration of another one. */
export async function needsPodNetwork(lab: Lab): Promise<boolean> {
  if (!lab.state.settings?.noPodNetwork) return false
  const hosts = await withPower(lab.hosts('control-plane', 'worker'), 'on')
  const listings = await Promise.all(hosts.map((host) => host.exec(['ls', cniConfDirectory])))
  return !listings.some(({ stdout }) => stdout.split('\n').some(isOtherConfig))
}

interface Missing extends Unready {
  readonly kind: 'api' | 'node' | 'pod'
}

interface Expectation {
  readonly systemPods: boolean
  readonly withoutNetwork: boolean
  /** Without Services, only the pods in the host's network can become ready. */
  readonly withoutServices: boolean
  readonly withoutDns: boolean
  readonly dnsNodesMax: number
}

/** The ID of each node's current boot, or undefined if the node has had no other. */
type BootIds = ReadonlyMap<string, string | undefined>

async function findMissing(client: Client, bootIds: BootIds, expectation: Expectation): Promise<Missing[]> {
  const { systemPods, withoutNetwork } = expectation
  const signal = AbortSignal.timeout(scaled(requestTimeoutMs))
  try {
    const { items } = await client.resource<Node>(resources.nodes).list({ signal })
    const nodes = unreadyNodes(items, bootIds, withoutNetwork).map(
      (name): Missing => ({
        kind: 'node',
        name,
        cause: whyNotReady(items.find(({ metadata }) => metadata.name === name)),
      }),
    )
    return nodes.length > 0 || !systemPods ? nodes : await unreadyPods(client, items.length, expectation, signal)
  } catch (error) {
    // The next check connects again, because the virtual IP may have moved.
    await client.close()
    return [{ kind: 'api', name: `the API (${messageOf(error)})` }]
  }
}

/** A Ready condition from before the host's last boot does not count. Without a pod network, a node only has to report its status. */
export function unreadyNodes(nodes: readonly Node[], bootIds: BootIds, withoutNetwork = false): string[] {
  const isCurrent = ({ metadata, status }: Node): boolean => {
    const bootId = bootIds.get(metadata.name ?? '')
    return bootId === undefined || bootId === status?.nodeInfo?.bootID
  }
  const ready = new Set(nodes.filter((node) => (withoutNetwork || isReady(node)) && isCurrent(node)).map(({ metadata }) => metadata.name))
  return [...bootIds.keys()].filter((name) => !ready.has(name))
}

async function unreadyPods(
  client: Client,
  nodeCount: number,
  { withoutServices, withoutDns, dnsNodesMax }: Expectation,
  signal: AbortSignal,
): Promise<Missing[]> {
  const { items } = await client.resource<Pod>(resources.pods).list({ namespace: 'kube-system', signal })
  const pods = items.filter(({ metadata, spec }) => metadata.deletionTimestamp === undefined && (!withoutServices || spec?.hostNetwork))
  const unready = pods.filter((pod) => !isReady(pod))
  if (unready.length > 0) return unready.map((pod) => ({ kind: 'pod', name: `pod ${pod.metadata.name}`, cause: whyPodNotReady(pod) }))
  if (withoutServices || withoutDns) return []
  const dnsNodes = new Set(pods.filter(({ metadata }) => metadata.labels?.['k8s-app'] === 'kube-dns').map(({ spec }) => spec?.nodeName))
  if (dnsNodes.size === 0) return [{ kind: 'pod', name: 'CoreDNS' }]
  return dnsNodes.size < Math.min(dnsNodesMax, nodeCount) ? [{ kind: 'pod', name: 'the CoreDNS replicas to run on separate nodes' }] : []
}
