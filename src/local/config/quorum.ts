/** Validates the number of control plane nodes. */
import { QuorateError } from '../../base/errors.js'
import { quorumOf, toleratedLosses } from '../../base/quorum.js'
import type { StoreKind } from '../home/cluster-state.js'

export const controlPlanesMax = 9

/** Throws a QuorateError that explains why the count is not supported. */
export function checkControlPlanes(count: number, store: StoreKind): void {
  if (!Number.isInteger(count) || count < 1)
    throw new QuorateError('BadUsage', `--control-planes ${count} is too low: a cluster needs at least one control plane node`, {
      remedy: 'Specify 1, 3 or 5.',
    })
  if (count > controlPlanesMax)
    throw new QuorateError(
      'BadUsage',
      `--control-planes ${count} is too high: a local cluster can have at most ${controlPlanesMax} control plane nodes`,
      {
        remedy: 'Specify 3 or 5, as most clusters do. With stacked etcd, more nodes make each write wait for a larger quorum.',
      },
    )
  if (count % 2 === 1) return
  const fewer = count - 1
  if (store !== 'stacked')
    throw new QuorateError(
      'BadUsage',
      `--control-planes must be an odd number, not ${count}, so that the same nodes also suit --etcd stacked`,
      {
        remedy:
          `Specify ${fewer} to use fewer resources, or ${count + 1} to tolerate ${count} control plane node failures. ` +
          `With ${store === 'embedded' ? 'the embedded store' : 'external etcd'}, these nodes store no data and need no quorum. ` +
          `With --etcd stacked, ${count + 1} nodes tolerate ${toleratedFailures(count + 1)}.`,
      },
    )
  throw new QuorateError(
    'BadUsage',
    `--control-planes must be an odd number: ${count} nodes (quorum ${quorumOf(count)}) tolerate ${toleratedFailures(count)}, ` +
      `the same as ${fewer} (quorum ${quorumOf(fewer)})`,
    { remedy: `Specify ${fewer} to use fewer resources, or ${count + 1} to tolerate ${toleratedFailures(count + 1)}.` },
  )
}

function toleratedFailures(nodes: number): string {
  const count = toleratedLosses(nodes)
  return count === 1 ? '1 failure' : `${count || 'no'} failures`
}
