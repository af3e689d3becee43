/**
 * Postpones changes to the cache and the queue while a scheduling cycle waits for an extender. The cycle then sees one state of the
 * cluster, and a pod that it rejects is back in the queue before the events arrive that could make it schedulable.
 */
export class HeldUpdates {
  #held: (() => void)[] | undefined

  get isHolding(): boolean {
    return this.#held !== undefined
  }

  apply(update: () => void): void {
    if (this.#held) this.#held.push(update)
    else update()
  }

  /** Holds updates until `work` has finished, and then applies them in order. */
  async during(work: () => Promise<void>): Promise<void> {
    const held: (() => void)[] = []
    this.#held = held
    try {
      await work()
    } finally {
      this.#held = undefined
      for (const update of held) update()
    }
  }
}
