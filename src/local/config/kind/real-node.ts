/** `--runtime cri` and `--runtime process` have one node that runs pods. It stands in for all the nodes of a kind configuration. */
import { isDeepStrictEqual } from 'node:util'
import { changesResult } from '../../../component-base/ignored/ignored-settings.js'
import type { NodeSettings } from '../layout/settings.js'
import type { Review } from './review.js'

export interface PlacedNode {
  /** The node's place in the file, such as nodes[0]. */
  readonly field: string
  readonly settings: NodeSettings
}

/**
 * The real node gets the labels, mounts and port mappings of every node. A control plane node keeps its taint and loses its labels,
 * because a pod that selects them would be simulated there.
 */
export function withRealNode(
  controlPlanes: readonly PlacedNode[],
  workers: readonly PlacedNode[],
  review: Review,
): { readonly controlPlanes: NodeSettings[]; readonly realNode: NodeSettings } {
  const all = [...controlPlanes, ...workers]
  const oneNode = `--runtime ${review.runtime} has one node that runs pods`
  if (workers.length > 1)
    review.ignore(
      'the number of workers in nodes',
      `${oneNode}, which stands in for the ${workers.length} workers. Use a lab (--driver docker) to get all of them`,
      changesResult,
    )
  const labels: Record<string, string> = {}
  for (const { field, settings } of all)
    for (const [key, value] of Object.entries(settings.labels ?? {})) {
      if (!Object.hasOwn(labels, key)) labels[key] = value
      else if (labels[key] !== value)
        review.ignore(`${field}.labels.${key}`, `${oneNode}, which has the value ${labels[key]}`, changesResult)
    }
  // Without workers, the file's first node is the one that runs pods.
  const [model, ...otherWorkers] = workers.length > 0 ? workers : controlPlanes.slice(0, 1)
  const ownsTaints = (node: PlacedNode): boolean => node === model && otherWorkers.length === 0
  for (const node of all)
    if (node.settings.taints?.length && !ownsTaints(node)) review.ignore(`the taints of ${node.field}`, oneNode, changesResult)
  for (const { field, settings } of otherWorkers)
    if (!isDeepStrictEqual(settings.kubeletArgs, model?.settings.kubeletArgs))
      review.ignore(`the kubeletExtraArgs of ${field}`, oneNode, changesResult)
  const mounts = new Map(
    all
      .toReversed()
      .flatMap(({ settings }) => settings.mounts ?? [])
      .map((mount) => [mount.target, mount]),
  )
  for (const { field, settings } of all)
    if (settings.mounts?.some(({ source, target }) => mounts.get(target)?.source !== source))
      review.ignore(`${field}.extraMounts`, `${oneNode}, which has another hostPath at the same containerPath`, changesResult)
  return {
    controlPlanes: controlPlanes.map(({ settings: { kubeletArgs, mounts: own } }) => ({ kubeletArgs, mounts: own })),
    realNode: {
      labels,
      taints: model && ownsTaints(model) ? model.settings.taints : undefined,
      kubeletArgs: model?.settings.kubeletArgs,
      mounts: [...mounts.values()].toSorted((a, b) => a.target.length - b.target.length),
      ports: all.flatMap(({ settings }) => settings.ports ?? []),
    },
  }
}
