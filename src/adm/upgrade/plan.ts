/** Plans the upgrade of each node to the installed Quorate. On real hosts, all components of a node have the version of its kubelet. */
import { isReady } from '../../api/conditions.js'
import { controlPlaneLabel } from '../../api/well-known.js'
import type { Node, Taint } from '../../api/types/core-v1.js'
import { QuorateError } from '../../base/errors.js'
import { type Warning, warning } from '../../base/warning.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { compareVersions, isOrderUnknown, parseVersion, validateVersionSkew, type Version } from './versions.js'

export interface UpgradePlan {
  readonly target: Version
  /** The newest version among the control plane nodes. */
  readonly cluster: Version
  readonly nodes: readonly PlannedNode[]
  /** The problems that block the upgrade. */
  readonly errors: readonly string[]
}

export interface PlannedNode {
  readonly name: string
  readonly role: 'control-plane' | 'worker'
  readonly ready: boolean
  readonly version: Version
  /** Whether the node runs an older version than the target, another build of the same version, or an earlier configuration. */
  readonly needsUpgrade: boolean
  readonly needsConfiguration?: boolean
  readonly needsKubeletConfiguration?: boolean
  readonly taints?: readonly Taint[]
  readonly annotations?: Readonly<Record<string, string>>
}

/** `targetText` is the gitVersion of the installed Quorate. The client must be able to list Nodes. Throws QuorateError NoControlPlane. */
export async function planUpgrade(client: Client, targetText: string): Promise<UpgradePlan> {
  const target = parseVersion(targetText) as Version
  const { items } = await client.resource<Node>(resources.nodes).list()
  const nodes = items.flatMap((node) => plannedNode(node, target))
  const controlPlanes = nodes.filter(({ role }) => role === 'control-plane').map(({ version }) => version)
  const cluster = controlPlanes.toSorted(compareVersions).at(-1)
  if (!cluster)
    throw new QuorateError('NoControlPlane', `cannot identify the control plane nodes: no node has the label ${controlPlaneLabel}`)
  const kubelets = nodes.map(({ name: node, version }) => ({ node, version }))
  return { target, cluster, nodes, errors: validateVersionSkew({ target, cluster, kubelets }) }
}

/** Plans a worker's upgrade with only the kubelet's permissions. The version skew policy forbids a kubelet newer than the API server. */
export async function planWorkerUpgrade(client: Client, { targetText, name }: { targetText: string; name: string }): Promise<UpgradePlan> {
  const target = parseVersion(targetText) as Version
  const { status, body } = await client.raw({ method: 'GET', path: '/version' })
  const { gitVersion = '' } = status === 200 ? (JSON.parse(Buffer.from(body).toString()) as { gitVersion?: string }) : {}
  const cluster = parseVersion(gitVersion)
  if (!cluster) throw new QuorateError('VersionUnknown', `cannot determine the API server version: /version returned HTTP ${status}`)
  const nodes = plannedNode(await client.resource<Node>(resources.nodes).get('', name), target)
  const isAhead = compareVersions(target, cluster) > 0
  const errors = isAhead
    ? [`the control plane runs ${cluster.text}, which is older than ${target.text}. Upgrade the control plane nodes first.`]
    : []
  return { target, cluster, nodes, errors }
}

/** Returns a warning for each build in the cluster that may be newer than the installed one. kubeadm also applies such a build. */
export function buildWarnings({ target, cluster, nodes }: UpgradePlan): Warning[] {
  const others = [cluster, ...nodes.map(({ version }) => version)].filter((version) => isOrderUnknown(version, target))
  return [...new Set(others.map(({ buildId }) => buildId))].map((buildId) =>
    warning(
      `cannot determine whether the installed build ${target.buildId} is newer than the build ${buildId} in the cluster, because they have the same version. Check that this is not a downgrade, and upgrade the control plane nodes first.`,
      { sameAs: 'kubeadm' },
    ),
  )
}

function plannedNode(node: Node, target: Version): PlannedNode[] {
  const { metadata, status } = node
  const version = parseVersion(status?.nodeInfo?.kubeletVersion ?? '')
  if (!version) return []
  const ready = isReady(node)
  const role = metadata.labels?.[controlPlaneLabel] === undefined ? 'worker' : 'control-plane'
  return [
    {
      name: metadata.name ?? '',
      role,
      ready,
      version,
      taints: node.spec?.taints ?? [],
      annotations: metadata.annotations ?? {},
      needsUpgrade: compareVersions(version, target) < 0 || isOrderUnknown(version, target),
    },
  ]
}
