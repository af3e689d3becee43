/**
 * Caches the bodies of negative answers, which hold only the SOA record, until the zone changes. The search paths of pods cause many such
 * queries. There is one body per question length, so that its wire format can be reused.
 */
import { Body } from '../../answer.js'
import type { Query } from '../../wire/reader.js'
import { type AnswerOptions, soaOf } from './answers.js'

export class NegativeAnswers {
  readonly #options: AnswerOptions
  readonly #bodies = new Map<string, Body[]>()
  #serial = 0

  constructor(options: AnswerOptions) {
    this.#options = options
  }

  of({ questionEnd }: Query, zone: string): Body {
    const { serial } = this.#options.index
    if (serial !== this.#serial) this.#bodies.clear()
    this.#serial = serial
    let bodies = this.#bodies.get(zone)
    if (!bodies) this.#bodies.set(zone, (bodies = []))
    return (bodies[questionEnd] ??= new Body([], [soaOf(this.#options, zone)]))
  }
}
