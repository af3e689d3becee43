/** Gives the dashboard the drills of a local cluster. The state is in the cluster's directory, so the page and the terminal share it. */
import type { DrillOutcome, DrillState } from '../../dashboard/model.js'
import type { LocalSource } from '../../dashboard/source.js'
import type { Solution } from '../../drills/drill.js'
import { drills } from '../../drills/drills.js'
import { whyUnfit } from '../../drills/fit.js'
import { recordOf } from '../../drills/open-session.js'
import type { DrillRecord } from '../../drills/record.js'
import { namespaceOf, runningDrill } from '../../drills/session.js'
import { openCluster } from '../../local/clusters.js'
import type { LocalContext } from '../../local/context.js'
import { nameArgument, runCommand } from './child-command.js'
import { solutionStep } from './solution-step.js'

interface DrillResult {
  readonly faults?: readonly string[]
  readonly tookMs?: number
  readonly solution?: Solution
}

export function drillsOf(context: LocalContext, cluster: string): LocalSource['drills'] {
  const record = recordOf(context, cluster)
  return {
    state: () => stateOf(record),
    choices() {
      const [local, done] = [openCluster(context, cluster), record.done()]
      return drills
        .filter((drill) => !drill.needsEmptyHosts && !whyUnfit(drill, local))
        .map(({ id, title, area, level }) => ({ id, title, area, level, isDone: id in done }))
    },
    async act(verb, id) {
      const drill = id === undefined ? [] : [nameArgument(id)]
      return outcomeOf(await runCommand<DrillResult>(context, ['drill', verb, ...drill, `--cluster=${cluster}`]), cluster)
    },
  }
}

function stateOf(ofCluster: DrillRecord): DrillState {
  const record = ofCluster.ofCurrentTask()
  const running = record.running()
  const isExam = ofCluster.exam() ? true : undefined
  if (!running) return { isExam }
  const { drill } = runningDrill({ record })
  const { id, title, area, level, complaint, hints } = drill
  return {
    isExam,
    running: {
      id,
      title,
      area,
      level,
      task: complaint,
      namespace: drill.isClusterWide ? undefined : namespaceOf(drill),
      filesDirectory: drill.files && record.filesDirectory,
      startedAtMs: running.startedAtMs,
      hints: hints.slice(0, running.hints),
      hintsLeft: hints.length - running.hints,
    },
  }
}

function outcomeOf({ faults, tookMs, solution }: DrillResult, cluster: string): DrillOutcome {
  if (!solution) return { problems: faults }
  const stepsOf = (texts: readonly string[]) => texts.map((text) => solutionStep(text, cluster))
  return { fixedInMs: tookMs, solution: { fault: solution.fault, diagnosis: stepsOf(solution.find), fix: stepsOf(solution.mend) } }
}
