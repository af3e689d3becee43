/**
 * Decides which root causes are failures, and derives the verdict from them. Symptoms decide: a failure cannot exist without one, so a
 * guess that has neither a symptom of its own nor an effect with one is a risk.
 */
import type { Suspect } from './change.js'
import type { Finding, Found, SymptomKind } from './check.js'

export type Verdict = 'healthy' | 'unhealthy' | 'inconclusive'

/** "certain" is the breakage that a certain finding states. "change" is a recent edit of the object that looks wrong. */
type Symptom = SymptomKind | 'certain' | 'change'

/** Returns the breakage that a finding has seen itself, if any. */
export function symptomOf(finding: Finding): Symptom | undefined {
  const { symptom, confidence, evidence, isGuess, isLogged, isLatent, isRisk, isObservation } = finding
  if (isLatent || isRisk || isObservation) return undefined
  if (symptom || isGuess) return symptom
  if (confidence !== 'likely') return 'certain'
  return isLogged || evidence.some((each) => typeof each !== 'string') ? 'log' : undefined
}

/** An operator rewrites its objects all the time, so its changes show nothing. */
const isOwnEdit = ({ isOwn, verb, manager = '' }: Suspect): boolean => isOwn && verb === 'changed' && !manager.includes('operator')

/** A root cause with its effects. It is a failure if it has a symptom, and otherwise a risk. Only `of` can create one. */
export class Judged {
  readonly root: Found
  readonly effects: readonly Found[]
  readonly #symptom: Symptom | undefined

  private constructor(root: Found, effects: readonly Found[], symptom: Symptom | undefined) {
    // A risk follows no failure, so no change is to blame for it.
    this.root = symptom ? root : { ...root, isRisk: true, changes: [], culprit: undefined, rollback: [] }
    this.effects = effects
    this.#symptom = symptom
  }

  static of(root: Found, effects: readonly Found[]): Judged {
    const seen = [root, ...effects].map(symptomOf).find(Boolean)
    const edited = !root.isLatent && root.changes?.some(isOwnEdit) ? 'change' : undefined
    return new Judged(root, effects, root.isRisk ? undefined : (seen ?? edited))
  }

  get isFailure(): boolean {
    return this.#symptom !== undefined
  }
}

/** `isInDoubt` means that a failure could be hidden, because data is missing or a symptom has no cause yet. */
export function verdictOf(causes: readonly Judged[], isInDoubt: boolean): Verdict {
  if (causes.some(({ isFailure }) => isFailure)) return 'unhealthy'
  return isInDoubt ? 'inconclusive' : 'healthy'
}
