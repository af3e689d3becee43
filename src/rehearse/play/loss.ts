/** Cuts the power of some nodes, and lets the control plane react. */
import { isPodActive } from '../../api/pods/pod-state.js'
import { evictionDelayMs, noExecuteTaints } from '../../controllers/taint-eviction/delay.js'
import { isEvictable } from '../inventory.js'
import type { Simulation } from './simulation.js'

/** A pod that stays on a lost node for longer than this counts as never replaced. */
export const tolerationMsMax = 2 * 3_600_000

export async function playLoss(
  simulation: Simulation,
  nodes: readonly string[],
  hasControlPlane: boolean,
  onStep: () => void,
): Promise<void> {
  const { observer, runtime } = simulation
  for (const name of nodes) observer.lose(name)
  if (!hasControlPlane) return
  // To the control plane, a paused node looks like a dead one. Its containers do not restart when the run is rewound.
  for (const name of nodes) if (runtime.isRunningNode(name)) await runtime.setPower(name, 'paused')
  const isDone = (): boolean => {
    onStep()
    return hasRecovered(simulation, nodes)
  }
  if (await simulation.advanceUntil(isDone, 10_000)) return
  const delays = nodes.flatMap((name) => evictionDelaysOn(simulation, name)).filter((ms) => ms <= tolerationMsMax)
  for (const ms of delays) simulation.expectChangeIn(ms)
  if (delays.length > 0) await simulation.advanceUntilRest()
}

/** Returns true once all pods that can move have done so. That saves the long wait for the cluster to come to rest. */
function hasRecovered({ observer, inventory }: Simulation, nodes: readonly string[]): boolean {
  if (nodes.some((name) => observer.podsOn(name).some(isEvictable)) || observer.unschedulablePods().length > 0) return false
  return [...observer.histories].every(([id, { timeline }]) => {
    const { kind, ready = 0 } = inventory.workloads.get(id) ?? {}
    return kind === 'DaemonSet' || (timeline.at(-1)?.ready ?? 0) >= ready
  })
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
