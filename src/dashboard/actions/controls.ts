/**
 * Runs the controls of nodes, zones, components and processes for all pages. It keeps no message of success, which a command in a terminal
 * could make untrue. The picture shows the effect instead.
 */
import type { Clock } from '../../base/clock.js'
import { QuorateError } from '../../base/errors.js'
import { errorText } from '../error-text.js'
import type { ControlVerb, ControlView, Subject } from '../model.js'
import type { LocalSource } from '../source.js'

export class Controls {
  readonly #source: Pick<LocalSource, 'control'>
  readonly #clock: Clock
  readonly #bySubject = new Map<string, ControlView>()

  constructor(source: Pick<LocalSource, 'control'>, clock: Clock) {
    this.#source = source
    this.#clock = clock
  }

  view(): ControlView[] {
    return [...this.#bySubject.values()]
  }

  /** Throws QuorateError if another control of the same object is still running. */
  start(verb: ControlVerb, subject: Subject): void {
    const key = `${subject.kind}/${subject.name}`
    const last = this.#bySubject.get(key)
    if (last && !last.problem)
      throw new QuorateError('BadUsage', `another control of ${subject.name} is still running`, { remedy: 'Wait until it finishes.' })
    const running = this.#source.control(verb, subject)
    this.#bySubject.set(key, { subject })
    void running.catch(errorText).then((text) => {
      if (text === undefined) this.#bySubject.delete(key)
      else this.#bySubject.set(key, { subject, problem: { atMs: this.#clock.now(), text } })
    })
  }
}
