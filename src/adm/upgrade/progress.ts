/**
 * Tracks which nodes still need a changed configuration, in annotations of their Nodes. The first node that applies a change marks the
 * others, so a node that joins later has no mark and counts as current.
 */
import { createHash } from 'node:crypto'
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import { ignoreNotFound } from '../../api/status.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import type { Document } from '../../kubelet/configuration/read.js'
import { defaultBindPort } from '../config/defaults.js'
import type { ClusterConfiguration } from '../config/types.js'
import { clusterUrl } from '../kubeconfigs/kubeconfigs.js'
import type { PlannedNode, UpgradePlan } from './plan.js'

/** On a control plane node, the digest of the configuration that it runs. */
const digestAnnotation = 'quorate.dev/applied-configuration'
/** On a worker, the URL of the endpoint to which it has yet to switch. */
const endpointAnnotation = 'quorate.dev/pending-endpoint'
/** On any node, the digest of the cluster's KubeletConfiguration that it runs. */
const kubeletAnnotation = 'quorate.dev/applied-kubelet-configuration'

export interface ConfigurationChange {
  /** The configuration that this node last received. */
  readonly previous: ClusterConfiguration
  readonly cluster: ClusterConfiguration
  /** The URL of the endpoint, if the cluster is about to get its first one. */
  readonly firstEndpointUrl?: string | undefined
}

export interface KubeletProgress {
  /** The cluster's KubeletConfiguration that this node last received. Undefined on a worker, which cannot mark the other nodes. */
  readonly previous: Document | undefined
  readonly wanted: Document
}

/** Returns the plan with the nodes that lack the configuration. */
export function withConfigurationChange(plan: UpgradePlan, change: ConfigurationChange): UpgradePlan {
  const marks = newMarks(plan, change)
  const nodes = plan.nodes.map((node) => {
    const annotations = { ...node.annotations, ...marks.get(node.name) }
    const needsConfiguration =
      node.role === 'worker'
        ? annotations[endpointAnnotation] !== undefined && annotations[endpointAnnotation] === endpointUrl(change.cluster)
        : annotations[digestAnnotation] !== undefined && annotations[digestAnnotation] !== digestOf(change.cluster)
    return { ...node, needsConfiguration, needsUpgrade: node.needsUpgrade || needsConfiguration }
  })
  return { ...plan, nodes }
}

/** Marks the nodes before the first one changes. If the change is rolled back and withdrawn, the marks match the configuration again. */
export async function markNodes(client: () => Promise<Client>, plan: UpgradePlan, change: ConfigurationChange): Promise<void> {
  for (const [name, annotations] of newMarks(plan, change)) await annotate(await client(), name, annotations)
}

export function markConfigured(client: Client, { name, role }: PlannedNode, cluster: ClusterConfiguration): Promise<void> {
  return annotate(client, name, role === 'worker' ? { [endpointAnnotation]: null } : { [digestAnnotation]: digestOf(cluster) })
}

/** Returns the plan with the nodes that lack the cluster's KubeletConfiguration. Each has the mark that is due. */
export function withKubeletChange(plan: UpgradePlan, { previous, wanted }: KubeletProgress): UpgradePlan {
  const after = digest(wanted)
  const isNew = !plan.nodes.some(({ annotations }) => annotations?.[kubeletAnnotation] === after)
  const before = previous && isNew ? digest(previous) : after
  const nodes = plan.nodes.map((node) => {
    const applied = node.annotations?.[kubeletAnnotation] ?? before
    if (applied === after) return node
    return {
      ...node,
      needsKubeletConfiguration: true,
      needsUpgrade: true,
      annotations: { ...node.annotations, [kubeletAnnotation]: applied },
    }
  })
  return { ...plan, nodes }
}

/** Marks this node as done, after it has marked the other nodes that lack the configuration. */
export async function markKubeletConfigured(client: Client, { nodes }: UpgradePlan, own: string, wanted: Document): Promise<void> {
  const pending = nodes.filter(({ needsKubeletConfiguration }) => needsKubeletConfiguration)
  const others = pending.filter(({ name }) => name !== own)
  for (const { name, annotations } of others)
    await annotate(client, name, { [kubeletAnnotation]: String(annotations?.[kubeletAnnotation]) })
  if (pending.length > others.length) await annotate(client, own, { [kubeletAnnotation]: digest(wanted) })
}

/** Returns the URL of the control plane endpoint, if the cluster has one. */
export function endpointUrl(cluster: ClusterConfiguration): string | undefined {
  return cluster.controlPlaneEndpoint ? clusterUrl(cluster, { advertiseAddress: '', bindPort: defaultBindPort }) : undefined
}

/** Returns a digest of the settings that control plane nodes apply. The version and the addons are not among them. */
export function digestOf({ kubernetesVersion: _version, dns: _dns, proxy: _proxy, ...settings }: ClusterConfiguration): string {
  return digest(settings)
}

function digest(settings: object): string {
  return createHash('sha256')
    .update(writeYaml(settings, { sortKeys: true }))
    .digest('hex')
    .slice(0, 16)
}

function newMarks(
  { nodes }: UpgradePlan,
  { previous, cluster, firstEndpointUrl }: ConfigurationChange,
): Map<string, Record<string, string>> {
  const [before, after] = [digestOf(previous), digestOf(cluster)]
  const isNew = before !== after && !nodes.some(({ annotations }) => annotations?.[digestAnnotation] === after)
  const marks = new Map<string, Record<string, string>>()
  for (const { name, role, annotations } of nodes) {
    if (role === 'worker' && firstEndpointUrl) marks.set(name, { [endpointAnnotation]: firstEndpointUrl })
    if (role === 'control-plane' && isNew && !annotations?.[digestAnnotation]) marks.set(name, { [digestAnnotation]: before })
  }
  return marks
}

async function annotate(client: Client, name: string, annotations: Readonly<Record<string, string | null>>): Promise<void> {
  await ignoreNotFound(client.resource(resources.nodes).patch('', name, { type: 'merge', body: { metadata: { annotations } } }))
}
