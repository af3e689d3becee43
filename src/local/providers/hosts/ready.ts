/** Waits until a lab's nodes and system pods are ready, as far as they can be without a pod network that the user has yet to install. */
import { isReady } from '../../../api/conditions.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { poll } from '../../../base/poll.js'
import { progressLimit } from '../../../base/progress-limit.js'
import { scaled, slowMachineHint } from '../../../base/timeout-scale.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { cniConfDirectory } from '../../../manifests/host-paths.js'
import { isOtherConfig } from '../../../network/cni/conflist.js'
import type { Progress } from '../../config/options.js'
import { quotedLines } from '../../logs/log-excerpt.js'
import { whyNotReady } from '../../status/status.js'
import { type Host, withPower } from './driver.js'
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

const shownMax = 5
const pollMs = 500
const requestTimeoutMs = 3_000

export async function untilReady(lab: Lab, { nodes, systemPods, waitMs, progress, signal }: ReadyOptions): Promise<void> {
  const { clock } = lab.context
  const bootIds = new Map<string, string>()
  for (const host of nodes) bootIds.set(host.name, (await host.read('/proc/sys/kernel/random/boot_id')).trim())
  const withoutNetwork = await needsPodNetwork(lab)
  let isLate = false
  const limit = progressLimit(clock, waitMs, () => {
    isLate = true
  })
  const check = async (): Promise<Missing[]> => {
    const found = await findMissing(lab, bootIds, { systemPods, withoutNetwork })
    limit.reached(`${found.length} ${found[0]?.kind}`)
    if (found.length > 0) progress.working(`Waiting for ${namesOf(found)}`)
    return found
  }
  const polling = { clock, timeoutMs: Number.POSITIVE_INFINITY, intervalMs: pollMs, signal }
  const missing = await poll(polling, check, (found) => found.length === 0 || isLate).finally(limit.cancel)
  if (missing.length === 0) return
  const causes = quotedLines(
    'Last status',
    missing.slice(0, shownMax).flatMap(({ name, cause }) => (cause ? [`${name}: ${cause}`] : [])),
  )
  throw new QuorateError('NotReady', `timed out waiting for cluster "${lab.state.name}" to be Ready: ${namesOf(missing)}${causes}`, {
    remedy: `The cluster is still running. To find the cause, run \`quorate status ${lab.state.name}\` and \`${lab.command('doctor')}\`. ${slowMachineHint}`,
  })
}

function namesOf(missing: readonly Missing[]): string {
  return missing
    .slice(0, shownMax)
    .map(({ name }) => name)
    .join(', ')
}

/** Returns whether the lab has no built-in pod network, and no running node has the CNI configuration of another one. */
export async function needsPodNetwork(lab: Lab): Promise<boolean> {
  if (!lab.state.settings?.noPodNetwork) return false
  const hosts = await withPower(lab.hosts('control-plane', 'worker'), 'on')
  const listings = await Promise.all(hosts.map((host) => host.exec(['ls', cniConfDirectory])))
  return !listings.some(({ stdout }) => stdout.split('\n').some(isOtherConfig))
}

interface Missing {
  readonly kind: 'api' | 'node' | 'pod'
  readonly name: string
  readonly cause?: string | undefined
}

interface Expectation {
  readonly systemPods: boolean
  readonly withoutNetwork: boolean
}

/** Connects again each time, because the virtual IP can move. */
async function findMissing(
  lab: Lab,
  bootIds: ReadonlyMap<string, string>,
  { systemPods, withoutNetwork }: Expectation,
): Promise<Missing[]> {
  const client = connectToLab(lab)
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
    return nodes.length > 0 || !systemPods ? nodes : await unreadyPods(client, items.length, withoutNetwork, signal)
  } catch (error) {
    return [{ kind: 'api', name: `the API (${messageOf(error)})` }]
  } finally {
    await client.close()
  }
}

/** A Ready condition from before the host's last boot does not count. Without a pod network, a node only has to report its status. */
export function unreadyNodes(nodes: readonly Node[], bootIds: ReadonlyMap<string, string>, withoutNetwork = false): string[] {
  const isCurrent = ({ metadata, status }: Node): boolean => status?.nodeInfo?.bootID === bootIds.get(metadata.name ?? '')
  const ready = new Set(nodes.filter((node) => (withoutNetwork || isReady(node)) && isCurrent(node)).map(({ metadata }) => metadata.name))
  return [...bootIds.keys()].filter((name) => !ready.has(name))
}

async function unreadyPods(client: Client, nodeCount: number, withoutNetwork: boolean, signal: AbortSignal): Promise<Missing[]> {
  const { items } = await client.resource<Pod>(resources.pods).list({ namespace: 'kube-system', signal })
  const pods = items.filter(({ metadata, spec }) => metadata.deletionTimestamp === undefined && (!withoutNetwork || spec?.hostNetwork))
  const unready = pods.filter((pod) => !isReady(pod))
  if (unready.length > 0) return unready.map((pod) => ({ kind: 'pod', name: `pod ${pod.metadata.name}`, cause: whyPodNotReady(pod) }))
  if (withoutNetwork) return []
  const dnsNodes = new Set(pods.filter(({ metadata }) => metadata.labels?.['k8s-app'] === 'kube-dns').map(({ spec }) => spec?.nodeName))
  return dnsNodes.size < Math.min(2, nodeCount) ? [{ kind: 'pod', name: 'the CoreDNS replicas to run on separate nodes' }] : []
}

function whyPodNotReady({ status }: Pod): string | undefined {
  const { state, lastState } = status?.containerStatuses?.find(({ ready }) => !ready) ?? {}
  const exit = (state?.terminated ?? lastState?.terminated)?.message?.trim()
  return exit || state?.waiting?.message || state?.waiting?.reason || status?.conditions?.find(({ message }) => message)?.message
}
