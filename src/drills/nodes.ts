import type { Node } from '../api/types/core-v1.js'
import { resources } from '../client/resources.js'
import type { LocalCluster } from '../local/cluster.js'
import type { DrillContext } from './drill.js'

/** Returns the nodes on which a pod without tolerations can be scheduled. */
export async function schedulableNodes({ client }: Pick<DrillContext, 'client'>): Promise<readonly Node[]> {
  const { items } = await client.resource(resources.nodes).list()
  return items.filter(({ spec }) => !spec?.unschedulable && !spec?.taints?.some(({ effect }) => effect !== 'PreferNoSchedule'))
}

export async function patchNode({ client }: DrillContext, { metadata }: Node, body: unknown): Promise<void> {
  await client.resource(resources.nodes).patch('', metadata.name ?? '', { type: 'merge', body })
}

/** Returns the control plane nodes on which this static pod is not ready. */
export async function nodesWithout(cluster: LocalCluster, component: string): Promise<string[]> {
  const { components } = await cluster.status()
  return cluster.controlPlanes.filter((node) => !components.some((each) => each.node === node && each.name === component && each.ready))
}
