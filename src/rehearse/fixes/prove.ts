/** Turns advice into patches, plays them on the copy, and rewrites the advice with the result. */
import { type Blocker, isOutage, type ProvenFix, type ScenarioResult, type WorkloadResult } from '../../availability/rehearsal.js'
import { workloadId } from '../inventory.js'
import { isInNamespaces } from '../namespaces.js'
import { sentences, someOf } from '../phrases.js'
import { adviceOf, type Candidate, candidatesFor, fixOf } from './candidates.js'
import { partnerNotes } from './partners.js'
import { withScalingHints } from './scalable.js'
import { type Findings, search } from './search.js'
import { hasOneBudget, subjectsOf } from './subjects.js'
import { type Rehearsed, Trials } from './trials.js'

interface ProofOptions extends Rehearsed {
  /** The namespaces whose workloads get fixes. An empty list selects all. Harm counts in any namespace. */
  readonly namespaces: readonly string[]
  /** The IDs of the workloads that `--scalable` names. */
  readonly scalable: ReadonlySet<string>
}

interface Verdict {
  readonly type: 'proven' | 'failed' | 'unplayed'
  readonly text: string
  readonly fixId?: string
  /** True if a patch that failed has changed the budget or the number of replicas, as the advice for a blocked drain does. */
  readonly changesLimits?: boolean
}

const skippedNodes = "Because of the cluster's size, the proof did not lose the single nodes that have no changed pod."

export async function proveFixes(options: ProofOptions): Promise<{ results: ScenarioResult[]; fixes: ProvenFix[] }> {
  const { start, results, play, namespaces, scalable } = options
  const subjects = subjectsOf(start, results, play.needs, scalable).filter(({ workload }) => isInNamespaces(workload.namespace, namespaces))
  const trials = new Trials(options)
  const choices = new Map(subjects.map((subject) => [subject.workload.id, candidatesFor(subject, trials.losses)]))
  const findings = await search(trials, [...choices.values()])
  const partners = await partnerNotes(trials, start, findings.accepted)

  const withVerdicts = (scenario: ScenarioResult): ScenarioResult => {
    const verdictFor = (id: string): Verdict | undefined => {
      const candidates = choices.get(id)?.filter(({ targets }) => targets.includes(scenario.name)) ?? []
      return candidates.length > 0 ? verdictOf(candidates, findings, partners) : undefined
    }
    return {
      ...scenario,
      workloads: scenario.workloads.map((result) =>
        isOutage(result.outcome) ? advised(result, verdictFor(workloadId(result)), result.fixType === 'redundancy') : result,
      ),
      blockers: scenario.blockers.map((blocker) => {
        const verdict = verdictFor(blocker.workload)
        return advised(blocker, verdict, hasOneBudget(blocker) && verdict?.changesLimits === true)
      }),
    }
  }
  return { results: withScalingHints(results.map(withVerdicts), start.inventory, scalable), fixes: findings.accepted.map(fixOf) }
}

function verdictOf(candidates: readonly Candidate[], findings: Findings, partners: ReadonlyMap<Candidate, string>): Verdict {
  const { accepted, rejected, suspected, skipsNodes, isOutOfRounds } = findings
  const proven = candidates.find((candidate) => accepted.includes(candidate))
  if (proven) {
    const text = [adviceOf(proven), partners.get(proven), skipsNodes && skippedNodes].filter(Boolean).join(' ')
    return { type: 'proven', text, fixId: fixOf(proven).id }
  }
  const failed = candidates.findLast((candidate) => rejected.has(candidate))
  if (failed) {
    const text = `${patchWith(failed)} was simulated, and is not recommended. ${rejected.get(failed)}`
    return { type: 'failed', text, changesLimits: changesLimits(failed) }
  }
  const suspect = candidates.find((candidate) => suspected.has(candidate))
  if (suspect) {
    const text = `${patchWith(suspect)} was simulated only together with others, and they are not recommended. ${suspected.get(suspect)}`
    return { type: 'failed', text, changesLimits: changesLimits(suspect) }
  }
  const next = isOutOfRounds ? 'Use --namespace to prove fewer at a time.' : '--write-fixes allows them more work.'
  return { type: 'unplayed', text: `Proofs reached their limit before this one was done. ${next}` }
}

function changesLimits({ changes, replicas, subject }: Candidate): boolean {
  return replicas > subject.fewest || changes.some(({ manifest }) => manifest.kind === 'PodDisruptionBudget')
}

function patchWith({ changes }: Candidate): string {
  return `A patch with ${someOf(changes.map(({ summary }) => summary))}`
}

/** Advice of another kind than the patch, such as adding nodes, stays unless the patch is proven. */
function advised<T extends WorkloadResult | Blocker>(failure: T, verdict: Verdict | undefined, isSameAdvice: boolean): T {
  if (!verdict) return failure
  const { type, text, fixId } = verdict
  if (type === 'proven') return { ...failure, fix: text, fixId }
  const isWithdrawn = type === 'failed' && isSameAdvice
  return { ...failure, fix: isWithdrawn ? text : sentences(failure.fix, text) }
}
