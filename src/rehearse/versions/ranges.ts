/** Matches a minor version of Kubernetes against a range in the syntax of a chart's kubeVersion. Any of its patch releases may match. */
import intersects from 'semver/ranges/intersects.js'
import validRange from 'semver/ranges/valid.js'

/** With `open`, the range admits the version only because it has no upper limit, which says nothing about later releases. */
export type RangeMatch = 'inside' | 'open' | 'outside' | 'invalid'

export const rangeLengthMax = 200

/** Charts write ">=1.21-0" to admit the suffixes of providers. npm's syntax allows such a suffix only after a patch number. */
const suffix = /(?<=[\dx*])[-+][\w.+-]+/gi
const distantMinor = 1e9

export function matchRange(range: string, minor: number): RangeMatch {
  if (range.length > rangeLengthMax) return 'invalid'
  const alternatives = range.replace(suffix, '').replaceAll(',', ' ').split('||')
  // To npm, an empty range admits every version.
  if (!alternatives.every((each) => each.trim() !== '' && validRange(each))) return 'invalid'
  const matching = alternatives.filter((each) => admits(each, minor))
  if (matching.length === 0) return 'outside'
  return matching.every((each) => admits(each, minor - 1) && admits(each, distantMinor)) ? 'open' : 'inside'
}

function admits(range: string, minor: number): boolean {
  return intersects(range, `1.${minor}.x`)
}
