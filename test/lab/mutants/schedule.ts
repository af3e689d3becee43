/** Chooses the next mutant to try. The sample of a delivery is its first `count` failing mutants, however long each one takes. */
import type { Mutant, Outcome } from './trial.js'

export class Schedule<T extends Pick<Mutant, 'mutation' | 'delivery'>> {
  readonly #states = new Map<T, 'running' | 'kept' | 'dropped'>()

  /** The deliveries of a mutation must share its object, and "install" must come first. */
  constructor(
    readonly mutants: readonly T[],
    readonly count: number,
  ) {}

  /** Returns the next mutant, "wait" if that depends on a running one, or "done". */
  take(): T | 'wait' | 'done' {
    const places = new Map<T['delivery'], number>()
    const installing = new Set<T['mutation']>()
    for (const mutant of this.mutants) {
      const [state, taken = 0] = [this.#states.get(mutant), places.get(mutant.delivery)]
      if (state === 'dropped' || taken >= this.count) continue
      places.set(mutant.delivery, taken + 1)
      if (state === 'running' && mutant.delivery === 'install') installing.add(mutant.mutation)
      if (state || installing.has(mutant.mutation)) continue
      this.#states.set(mutant, 'running')
      return mutant
    }
    return [...this.#states.values()].includes('running') ? 'wait' : 'done'
  }

  /** A mutation with which a new installation works gets no other delivery. The reverse is unsafe, because old state can hide a fault. */
  settle(mutant: T, outcome: Extract<Outcome, string> | 'kept' | 'error'): void {
    this.#states.set(mutant, outcome === 'kept' ? 'kept' : 'dropped')
    if (mutant.delivery !== 'install' || (outcome !== 'harmless' && outcome !== 'other content')) return
    for (const other of this.mutants) if (other.mutation === mutant.mutation && !this.#states.has(other)) this.#states.set(other, 'dropped')
  }
}
