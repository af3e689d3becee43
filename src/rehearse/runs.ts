/** Plays one scenario. It repeats it, because the scheduler breaks ties at random and pods reach it in any order. */
import { type Blocker, type ScenarioResult, type UpgradeResult, type WorkloadResult, worseFirst } from '../availability/rehearsal.js'
import { admissionEffects } from './admission/effects.js'
import { withShortage } from './explain/capacity.js'
import { playedOf } from './explain/played.js'
import { workloadResults } from './explain/workloads.js'
import { duration } from './phrases.js'
import { playDrain } from './play/drain.js'
import { playLoss } from './play/loss.js'
import type { Player } from './play/player.js'
import type { Scenario } from './scenarios.js'
import type { ReplicaGroup } from './services/groups.js'
import { withUpgradeRisks } from './upgrade/risks.js'

export interface RunsOptions {
  readonly player: Player
  readonly scenario: Scenario
  /** By the workload's ID. */
  readonly groups: ReadonlyMap<string, ReplicaGroup>
  readonly hasControlPlane: boolean
  readonly runsMax: number
  readonly contendedDrainRunsMax: number
  readonly onProgress: (detail: string) => void
}

interface Run {
  readonly simulatedSeconds: number
  /** In the order of the inventory. */
  readonly workloads: readonly WorkloadResult[]
  readonly blockers: readonly Blocker[]
  readonly upgrade?: UpgradeResult | undefined
  readonly effects: readonly string[]
  /** True if a pod was preempted or had to wait for a node. */
  readonly isContended: boolean
}

/** A loss in which every pod finds a node this many times needs no more runs. */
const uncontendedRuns = 4
/** Fewer runs than this would miss too many of the races for the last room, so those are then inferred. */
export const runsForRaces = 8

export async function playRuns(
  options: RunsOptions,
): Promise<Pick<ScenarioResult, 'runs' | 'simulatedSeconds' | 'workloads' | 'blockers' | 'upgrade' | 'effects'>> {
  const first = await playRun(options, 1)
  const runs = [first]
  while (runs.length < runsNeeded(options, runs)) runs.push(await playRun(options, runs.length + 1))
  const [worst = first] = runs.toSorted(worseDrainFirst)
  const ties = runs.some(({ blockers }) => blockers.length === 0)
    ? " The scheduler's ties or the order of the nodes decide whether this happens."
    : ''
  return {
    runs: runs.length,
    simulatedSeconds: runs.reduce((longest, run) => Math.max(longest, run.simulatedSeconds), 0),
    workloads: first.workloads.map((result, at) => worstOf(runs.map((run) => run.workloads[at] ?? result))),
    blockers: worst.blockers.map((blocker) => ({ ...blocker, reason: blocker.reason + ties })),
    upgrade: worst.upgrade,
    effects: [...new Set(runs.flatMap(({ effects }) => effects))],
  }
}

function runsNeeded({ scenario, hasControlPlane, runsMax, contendedDrainRunsMax }: RunsOptions, runs: readonly Run[]): number {
  if (!hasControlPlane) return 1
  const isContended = runs.some((run) => run.isContended)
  if (scenario.type === 'drain') return isContended ? contendedDrainRunsMax : runsMax
  return isContended ? runsMax : Math.min(runsMax, uncontendedRuns)
}

async function playRun({ player, scenario, groups, hasControlPlane, runsMax, onProgress }: RunsOptions, number: number): Promise<Run> {
  onProgress(`run ${number}`)
  const simulation = await player.next()
  const { observer } = simulation
  const { type, nodes } = scenario
  const onNode = (done: number): void => onProgress(`run ${number}, node ${done + 1} of ${nodes.length}`)
  const onStep = (): void => onProgress(`run ${number}, at ${duration(observer.activeSeconds)}`)
  const drained = type === 'drain' ? await playDrain(simulation, scenario, number, onNode) : undefined
  const blockers = drained?.blockers ?? []
  if (type === 'lose') await playLoss(simulation, nodes, hasControlPlane, onStep)
  const simulatedSeconds = observer.activeSeconds
  const isContended = [...observer.histories.values()].some(({ wasPreempted, unschedulable }) => wasPreempted || unschedulable)
  const effects = admissionEffects(simulation)
  const observed = workloadResults(playedOf({ simulation, scenario, hasControlPlane, isBlocked: blockers.length > 0 }), groups)
  const results = drained ? withUpgradeRisks(simulation, scenario, drained, observed) : observed
  const workloads = await withShortage(simulation, results, groups, runsMax < runsForRaces)
  return { simulatedSeconds, isContended, blockers, upgrade: drained?.upgrade, effects, workloads }
}

/** The blockers and the upgrade of a result come from one run, so that they agree. */
function worseDrainFirst(a: Run, b: Run): number {
  const moreFirst = (measure: (run: Run) => number): number => measure(b) - measure(a)
  return (
    moreFirst(({ blockers }) => blockers.length) ||
    moreFirst(({ upgrade }) => Number(upgrade?.stoppedAt !== undefined)) ||
    moreFirst(({ upgrade }) => upgrade?.forcedPods.length ?? 0) ||
    moreFirst(({ upgrade }) => upgrade?.seconds ?? 0)
  )
}

/** Sorts the worse outcome first, and then the longer interruption. */
export function worseResultFirst(a: WorkloadResult, b: WorkloadResult): number {
  return worseFirst(a.outcome, b.outcome) || (b.interruptedSeconds ?? 0) - (a.interruptedSeconds ?? 0)
}

function worstOf(results: readonly WorkloadResult[]): WorkloadResult {
  const compare = (a: WorkloadResult, b: WorkloadResult): number =>
    worseResultFirst(a, b) || (a.replicas?.fewest ?? 0) - (b.replicas?.fewest ?? 0)
  const worst = results.reduce((a, b) => (compare(a, b) <= 0 ? a : b))
  const possible = new Set(results.flatMap(({ outcome, possibleOutcomes }) => possibleOutcomes ?? outcome))
  return possible.size > 1 ? { ...worst, possibleOutcomes: [...possible].toSorted(worseFirst) } : worst
}
