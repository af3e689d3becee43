/** Follows Quorate's virtual IP from the loss of its holder until another node has it. */
import type { Step } from '../model.js'
import { kubeVipLease } from '../view/leases.js'
import { hostFailure } from '../view/nodes.js'
import type { Picture } from '../view/picture.js'
import type { Detector } from './tracker.js'

const reachableHolders = ({ entry, nodes }: Picture): readonly string[] =>
  (entry.routed ?? []).filter((node) => hostFailure(nodes.get(node)) === undefined)

export const virtualIpMoves: Detector = (before, now) => {
  if (before.entry.kind !== 'virtual-ip' || before.leases.some(({ name }) => name === kubeVipLease)) return []
  const lost = reachableHolders(before).find((node) => !reachableHolders(now).includes(node))
  // An expired Lease does not show that the address has moved while the API still responds.
  if (lost === undefined || (!now.entry.routed && now.api.state === 'available')) return []
  const steps = (picture: Picture): Step[] => {
    const step = { id: 'takeover', kind: 'reaction', title: 'Another node takes the virtual IP' } as const
    const [holder] = reachableHolders(picture)
    if (holder === undefined) return [{ ...step, phase: 'running' }]
    return [{ ...step, phase: holder === lost ? 'skipped' : 'done', detail: `${holder} has the address.` }]
  }
  return [{ key: 'virtual-ip', steps }]
}
