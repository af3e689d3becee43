/** Runs the rehearsals of all pages, and keeps the latest one. Only one runs at a time, because each holds a whole cluster in memory. */
import { QuorateError } from '../../base/errors.js'
import { errorText } from '../error-text.js'
import { rehearsalView } from '../inspect/rehearsal-view.js'
import type { RehearsalRun, Subject } from '../model.js'
import type { DashboardSource } from '../source.js'

type Source = Pick<DashboardSource, 'clock' | 'rehearse'>

export class Rehearsals {
  view: RehearsalRun | null = null
  readonly #source: Source
  #running: AbortController | undefined
  #failures: string | undefined

  constructor(source: Source) {
    this.#source = source
  }

  /** `failures` is a value that changes when a node fails or recovers. */
  update(failures: string): void {
    if (this.view && failures !== this.#failures) this.view = { ...this.view, isOutdated: true }
    this.#failures = failures
  }

  /** Starts to rehearse the loss of a node or zone, in place of the previous rehearsal. */
  start(subject: Subject): void {
    const { kind, name } = subject
    if (kind !== 'Node' && kind !== 'Zone') throw new QuorateError('BadUsage', 'only the loss of a node or a zone can be rehearsed')
    const running = new AbortController()
    const rehearsal = this.#source.rehearse(kind === 'Zone' ? 'zone' : 'node', name, running.signal)
    this.cancel()
    this.#running = running
    this.view = { subject, startedAtMs: this.#source.clock.now() }
    void rehearsal.then(rehearsalView).then(
      (result) => this.#finish(running, { result }),
      (error: unknown) => this.#finish(running, { error: errorText(error) }),
    )
  }

  /** Ends the running rehearsal, if there is one. */
  cancel(): void {
    if (!this.#running) return
    this.#running.abort()
    this.#running = undefined
    this.view = null
  }

  #finish(running: AbortController, end: Pick<RehearsalRun, 'result' | 'error'>): void {
    if (running !== this.#running || !this.view) return
    this.#running = undefined
    this.view = { ...this.view, ...end }
  }
}
