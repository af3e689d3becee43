/**
 * Compiles label selectors from a `labelSelector` query string or a LabelSelector object, following the Kubernetes documentation of labels
 * and selectors.
 */
import type { LabelSelector } from '../types/meta-v1.js'
import { matcherOf } from './label-matcher.js'
import { type Requirement, readRequirements } from './read-label.js'

export type { Requirement } from './read-label.js'

export type Labels = Readonly<Record<string, string>>

export interface Selector {
  readonly requirements: readonly Requirement[]
  /** Selects everything. */
  readonly empty: boolean
  /** The canonical form, which can serve as a cache key. */
  readonly text: string
  matches(labels: Labels | undefined): boolean
}

const noLabels: Labels = {}

export const everything: Selector = { requirements: [], empty: true, text: '', matches: () => true }
export const nothing: Selector = { requirements: [], empty: false, text: '(none)', matches: () => false }

export function selectorOf(requirements: readonly Requirement[]): Selector {
  if (requirements.length === 0) return everything
  const sorted = [...requirements].sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0))
  const matches = matcherOf(sorted)
  return { requirements: sorted, empty: false, text: sorted.map(textOf).join(','), matches: (labels = noLabels) => matches(labels) }
}

/** Returns a selector that requires exactly these label values. */
export function selectorOfLabels(labels: Labels): Selector {
  return selectorOf(Object.entries(labels).map(([key, value]) => ({ key, operator: 'in', values: [value] })))
}

const operators: Readonly<Record<string, Requirement['operator']>> = {
  In: 'in',
  NotIn: 'notin',
  Exists: 'exists',
  DoesNotExist: '!',
  Gt: 'gt',
  Lt: 'lt',
}

/** Compiles a LabelSelector. An empty one selects everything. An undefined one, or one with an unknown operator, selects nothing. */
export function labelSelectorOf(selector: LabelSelector | undefined): Selector {
  if (!selector) return nothing
  const requirements: Requirement[] = Object.entries(selector.matchLabels ?? {}).map(([key, value]) => ({
    key,
    operator: 'in',
    values: [value],
  }))
  for (const { key, operator, values } of selector.matchExpressions ?? []) {
    const known = Object.hasOwn(operators, operator) ? operators[operator] : undefined
    if (!known) return nothing
    requirements.push({ key, operator: known, values: values ?? [] })
  }
  return selectorOf(requirements)
}

function textOf({ key, operator, values }: Requirement): string {
  const list = [...values].sort()
  switch (operator) {
    case 'in':
      return list.length === 1 ? `${key}=${list[0]}` : `${key} in (${list.join(',')})`
    case 'notin':
      return list.length === 1 ? `${key}!=${list[0]}` : `${key} notin (${list.join(',')})`
    case 'exists':
      return key
    case '!':
      return `!${key}`
    case 'gt':
      return `${key}>${list[0]}`
    case 'lt':
      return `${key}<${list[0]}`
  }
}

/** Parses a selector such as "app=web,tier in (a,b),!legacy". Throws a BadRequest StatusError for invalid syntax. */
export function parseLabelSelector(text: string): Selector {
  return selectorOf(readRequirements(text))
}
