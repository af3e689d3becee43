/**
 * The result of a plugin. A `Body` holds the records and caches their wire format, so that later responses only patch a copy of those
 * bytes.
 */
import { flags, rcodes } from './wire/constants.js'
import type { Rr } from './wire/record.js'
import type { Query } from './wire/reader.js'
import type { Template } from './wire/template.js'

const none: readonly Rr[] = []

export class Body {
  readonly answers: readonly Rr[]
  readonly authority: readonly Rr[]
  readonly additional: readonly Rr[]
  /** The wire form for the question that was answered last. */
  template: Template | undefined

  #ttls: { readonly least: number; readonly most: number } | undefined

  constructor(answers: readonly Rr[], authority: readonly Rr[] = none, additional: readonly Rr[] = none) {
    this.answers = answers
    this.authority = authority
    this.additional = additional
  }

  /** The shortest and longest TTL of the records, or Infinity and 0 if there are none. */
  get ttls(): { readonly least: number; readonly most: number } {
    if (this.#ttls) return this.#ttls
    let [least, most] = [Number.POSITIVE_INFINITY, 0]
    for (const section of [this.answers, this.authority, this.additional])
      for (const { ttl } of section) [least, most] = [Math.min(least, ttl), Math.max(most, ttl)]
    return (this.#ttls = { least, most })
  }
}

const emptyBody = new Body(none)

export interface Answer {
  readonly rcode: number
  /** The header flags: AA, RA, AD and TC. */
  readonly flags: number
  readonly body: Body
  /** Overrides the TTL of every record in a cached answer. */
  readonly ttl?: number
  /** Whether to shuffle the address records. */
  readonly shuffle?: boolean
  /** The name of the plugin that answered. */
  readonly plugin?: string
  /** An error message for the log. */
  readonly error?: string
}

export type Handler = (query: Query) => Answer | Promise<Answer>

/** Returns an error response without records. */
export function failure(rcode: number, error?: string): Answer {
  return { rcode, flags: 0, body: emptyBody, ...(error === undefined ? {} : { error }) }
}

export function authoritative(plugin: string, body: Body, rcode: number = rcodes.NOERROR): Answer {
  return { rcode, flags: flags.AA, body, plugin }
}

/** Passes the answer to `fn`, synchronously if possible, because a promise costs more than most answers. */
export function mapAnswer<T>(answer: Answer | Promise<Answer>, fn: (answer: Answer) => T): T | Promise<T> {
  return answer instanceof Promise ? answer.then(fn) : fn(answer)
}
