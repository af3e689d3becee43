/** Runs one drill action at a time for all pages, and ties its result to the run of the drill that it describes. */
import { QuorateError } from '../../base/errors.js'
import { errorText } from '../error-text.js'
import type { DrillState, DrillVerb, DrillView } from '../model.js'
import type { LocalSource } from '../source.js'

type Source = Pick<LocalSource['drills'], 'state' | 'act'>

interface Result extends Pick<DrillView, 'outcome' | 'error'> {
  /** The run during which the result is true. A solution has none, because its drill has ended. */
  readonly run: string | undefined
}

export class Drills {
  readonly #source: Source
  #pending: DrillVerb | undefined
  #result: Result | undefined

  constructor(source: Source) {
    this.#source = source
  }

  /** Also drops a result whose run is over, so it has to be called while no page is open too. */
  observe(): DrillView {
    const state = this.#source.state()
    if (this.#result?.run !== runOf(state)) this.#result = undefined
    const { outcome, error } = this.#result ?? {}
    // A drill is recorded before its setup, when its task is not true yet.
    return { ...state, running: this.#pending === 'start' ? undefined : state.running, pending: this.#pending, outcome, error }
  }

  /** Throws QuorateError if another action is still running. A check during the setup would pass, because nothing is broken yet. */
  start(verb: DrillVerb, id: string | undefined): void {
    if (this.#pending)
      throw new QuorateError('DrillRunning', `\`quorate drill ${this.#pending}\` is still running`, { remedy: 'Wait until it finishes.' })
    const run = runOf(this.#source.state())
    this.#pending = verb
    this.#result = undefined
    void this.#source.act(verb, id).then(
      (outcome) => this.#finish({ run: outcome.solution ? undefined : run, outcome }),
      (error: unknown) => this.#finish({ run: runOf(this.#source.state()), error: errorText(error) }),
    )
  }

  #finish(result: Result): void {
    this.#pending = undefined
    this.#result = result
  }
}

function runOf({ running }: DrillState): string | undefined {
  return running && `${running.id}/${running.startedAtMs}`
}
