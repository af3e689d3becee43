/** Selects tests by SIG and by name. */
import { groupOf } from '../conformance/report.js'

const namesPerPattern = 200

export interface Selection {
  /** The names of SIGs, separated by commas, with or without `sig-`. */
  readonly sigs?: string | undefined
  /** A regular expression for test names. */
  readonly focus?: string | undefined
}

export function selectTests(names: readonly string[], { sigs, focus }: Selection): string[] {
  const sigOf = (name: string) => groupOf(name).replace(/^sig-/, '')
  const known = [...new Set(names.map(sigOf))]
  const wanted = sigs ? sigs.split(',').map((sig) => sig.trim().replace(/^sig-/, '')) : known
  const unknown = wanted.find((sig) => !known.includes(sig))
  if (unknown !== undefined) throw new Error(`SIGS names the unknown SIG "${unknown}". Choose from ${known.join(', ')}.`)
  const pattern = new RegExp(focus ?? '')
  const selected = names.filter((name) => wanted.includes(sigOf(name)) && pattern.test(name))
  if (selected.length === 0) throw new Error(`no test of the selected SIGs has a name that matches ${focus}`)
  return selected
}

/**
 * Returns the regular expressions with which Ginkgo selects exactly these tests. Ginkgo puts the suite's name before the test's. One
 * expression for each test is slow to match, and one for all tests is longer than Linux allows an argument to be.
 */
export function patternsOf(names: readonly string[]): string[] {
  const patterns: string[] = []
  for (let start = 0; start < names.length; start += namesPerPattern) {
    const literals = names.slice(start, start + namesPerPattern).map((name) => name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'))
    patterns.push(`^Kubernetes e2e suite (?:${literals.join('|')})$`)
  }
  return patterns
}
