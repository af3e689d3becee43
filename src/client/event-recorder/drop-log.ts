/** Logs the number of dropped events. It sums them over a few seconds, because events are dropped by the thousand. */
import type { Cancel } from '../../base/clock.js'
import type { ComponentDeps } from '../../base/component.js'
import { warning } from '../../base/warning.js'

const delayMs = 10_000

export class DropLog {
  readonly #deps: Pick<ComponentDeps, 'clock' | 'logger'>
  readonly #counts = new Map<string, number>()
  #cancel: Cancel | undefined

  constructor(deps: Pick<ComponentDeps, 'clock' | 'logger'>) {
    this.#deps = deps
  }

  /** `cause` completes the sentence "Dropped events because". */
  add(cause: string): void {
    this.#counts.set(cause, (this.#counts.get(cause) ?? 0) + 1)
    this.#cancel ??= this.#deps.clock.timer(delayMs, () => this.flush())
  }

  /** Logs the counts now, and leaves no timer. */
  flush(): void {
    this.#cancel?.()
    this.#cancel = undefined
    for (const [cause, count] of this.#counts)
      this.#deps.logger.warn(warning(`Dropped events because ${cause}`, { sameAs: 'Kubernetes' }), { count })
    this.#counts.clear()
  }
}
