/** Selects tests by SIG and by name. */
import { groupOf } from '../conformance/report.js'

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

/** Returns the regular expression with which Ginkgo selects exactly this test. Ginkgo puts the suite's name before the test's. */
export function patternOf(name: string): string {
  return `^Kubernetes e2e suite ${name.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')}$`
}
