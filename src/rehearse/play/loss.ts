/** Cuts the power of some nodes, and lets the control plane react. */
import { isPodActive } from '../../api/pods/pod-state.js'
import { evictionDelayMs, noExecuteTaints } from '../../controllers/taint-eviction/delay.js'
import type { Simulation } from './simulation.js'

/** A pod that stays on a lost node for longer than this counts as never replaced. */
export const tolerationMsMax = 2 * 3_600_000

export async function playLoss(simulation: Simulation, nodes: readonly string[], hasControlPlane: boolean): Promise<void> {
  const { observer, runtime } = simulation
  for (const name of nodes) observer.lose(name)
  if (!hasControlPlane) return
  for (const name of nodes) if (runtime.isRunningNode(name)) await runtime.setPower(name, 'killed')
  await simulation.advanceUntilRest()
  const delays = nodes.flatMap((name) => evictionDelaysOn(simulation, name)).filter((ms) => ms <= tolerationMsMax)
  for (const ms of delays) simulation.expectChangeIn(ms)
  if (delays.length > 0) await simulation.advanceUntilRest()
}

/** Returns the tolerations of the pods that are still to be evicted from a node. */
function evictionDelaysOn({ nodes, observer }: Simulation, name: string): number[] {
  const node = nodes.get(name)
  const taints = node ? noExecuteTaints(node) : []
  return observer
    .podsOn(name)
    .filter(isPodActive)
    .flatMap(({ spec }) => evictionDelayMs(taints, spec?.tolerations ?? []) ?? [])
}
