/** A kind of failure is an error that many programs report in similar words, and that one setting or step fixes. */
import type { Container, Pod } from '../../../api/types/core-v1.js'
import type { FactKind, LogFact } from '../../logs/facts.js'
import type { Values } from '../../logs/patterns.js'
import type { Distribution } from './distribution.js'

/** The evidence of who wrote a line, and of where that program runs. */
export interface Circumstances {
  /** A "component" is a program of the cluster itself, which gets no advice about the settings of a pod. */
  readonly writer: 'application' | 'component' | 'event' | 'unknown'
  readonly pod?: { readonly namespace: string; readonly name: string; readonly container?: string | undefined } | undefined
  readonly distribution?: Distribution | undefined
  /** The lines around the error, which can have the path or the address that it lacks. */
  readonly nearby?: readonly string[] | undefined
  /** The objects with the program's actual settings, if the cluster or an export has them. */
  readonly live?: { readonly pod: Pod; readonly container: Container } | undefined
}

export interface FailureKind {
  readonly id: string
  /** A short clause without a subject, such as "cannot write to its volume". */
  readonly cause: string
  /** The subject of that clause, if it is not the program that wrote the line. */
  readonly subject?: string | undefined
  readonly remedy: string
  /** Read-only commands that confirm the cause. Words in capitals are placeholders for names that the text lacks. */
  readonly commands: readonly string[]
  /** True if working programs also log the error for a while, and false if it lasts until something is changed. */
  readonly canPass: boolean
  /** Marks a wide class of errors, which does not make a line more decisive. */
  readonly isGeneral?: true | undefined
}

/** One line with its circumstances, and with the server that it names. */
export interface LoggedError extends Circumstances, Omit<LogFact, 'kind'> {
  readonly line: string
  readonly nearby: readonly string[]
}

export type Explanation = Pick<FailureKind, 'cause' | 'remedy'> & Partial<Pick<FailureKind, 'commands' | 'canPass'>>

/** Explains one kind of failure. A line must have one of the rule's facts and match one of its patterns, as far as it has any. */
export interface Rule {
  readonly id: string
  readonly facts?: readonly FactKind[]
  /** The words that narrow a fact down, or the fixed message of a part of Kubernetes. */
  readonly patterns?: readonly RegExp[]
  readonly canPass?: true
  readonly isGeneral?: true
  readonly subject?: string
  /** Marks a rule whose fix is in a pod or its image, so that it does not apply to a component. */
  readonly isForPods?: true
  /** Returns undefined if the circumstances rule the kind out. */
  explain(error: LoggedError, values: Values): Explanation | undefined
}
