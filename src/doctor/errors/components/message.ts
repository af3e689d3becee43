/** The form of a row in the table of messages, and how its texts are filled in. */
import { sh } from '../../../base/shell-word.js'
import { assert } from '../../../base/errors.js'
import type { Values } from '../../logs/patterns.js'
import { phrases } from '../../logs/phrases.js'
import { rules } from '../kinds/classify.js'
import type { Rule } from '../kinds/failure-kind.js'
import type { Component } from './component.js'

/**
 * - `cause`: the message names a mistake, wherever it appears.
 * - `exit`: it names a mistake only if the program exits with it. Working components also log it.
 * - `hint`: it shows no failure, but probably explains one in the same log.
 * - `effect`: it shows a failure whose cause lies elsewhere.
 * - `warning`: working components also log it, so it shows a failure only if it fills the log.
 * - `noise`: it shows no failure, however often it appears, and any other error says more.
 */
export type Meaning = 'cause' | 'exit' | 'hint' | 'effect' | 'warning' | 'noise'

/**
 * A message of a component. Its texts can contain `{who}`, `{node}`, the fields of an `Installation` such as `{flags}`, and the
 * named groups of its patterns as `{name}` or `{name|default}`. A group named "message" ends the headline.
 */
export interface Message {
  readonly is: Meaning
  /** The components that write or quote the message, or any program if it is absent. */
  readonly from?: readonly Component[]
  readonly patterns: readonly RegExp[]
  readonly cause: string
  readonly remedy: string
  /** A command that confirms the cause on the node. It must change nothing. It is left out if one of its values is unknown. */
  readonly confirm?: string
  /** The components whose failure would explain the message. */
  readonly blames?: readonly Component[]
  /** The number of lines that shows a failure in a program that keeps running. Without it, the message never counts in a ready pod. */
  readonly repeats?: number
  /** The number of times that a normal start can log the message, with no sign of the recovery. Up to that, it is only a hint. */
  readonly atStart?: number
  /** Marks a message that appears once, although its problem lasts until the program restarts. */
  readonly lasts?: true
  /** Marks words that other programs also use, so that they count only in a log that is known to come from one of `from`. */
  readonly isCommon?: true
  /** Marks a message that wraps many errors, so that the kind of failure in its line has a more exact remedy. */
  readonly isWrapper?: true
  /** Marks a message that does not say why something fails, so that even an unknown error says more. */
  readonly isSummary?: true
  /** Marks a message that could have another explanation. */
  readonly isLikely?: true
  /** The rule for an error that applications also log. It confirms a match of the patterns, and replaces the texts. */
  readonly kind?: Rule
}

/** Returns the row for a kind of failure. It adds only what the error means in the log of a component. */
export function shared(id: string, meaning: Pick<Message, 'is' | 'repeats' | 'lasts' | 'blames'>): Message {
  const kind = rules.find((rule) => rule.id === id)
  assert(kind, `a kind of failure has the ID ${id}`)
  const patterns = kind.patterns ?? (kind.facts ?? []).map((fact) => phrases[fact])
  return { ...meaning, kind, patterns, cause: '', remedy: '' }
}

const placeholder = /\{(\w+)(?:\|([^{}]*))?\}/g

/** Returns a sentence with its placeholders replaced. */
export function filled(template: string, values: Values): string {
  return template.replace(placeholder, (_, name: string, fallback: string = '') => values[name] || fallback)
}

/** Returns a command in which each value is one quoted word, or undefined if a value is unknown. */
export function filledCommand(template: string, values: Values): string | undefined {
  const isComplete = [...template.matchAll(placeholder)].every(([, name = '', fallback]) => values[name] || fallback)
  if (!isComplete) return undefined
  return template.replace(placeholder, (_, name: string, fallback: string) => sh`${values[name] || fallback}`)
}
