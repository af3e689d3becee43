/** Regular expressions in a Corefile use RE2, as in Go, so matching takes linear time. */
import { RE2JS } from 're2js'
import { messageOf } from '../base/errors.js'
import type { Place } from './corefile/error.js'
import { corefileError } from './plugin.js'

const lengthMax = 10_000

export interface Match {
  /** Group 0 is the whole match. An unmatched group is ''. */
  readonly groups: readonly string[]
  readonly named: ReadonlyMap<string, string>
}

export interface Pattern {
  match(text: string): Match | undefined
}

/** Throws CorefileError. */
export function pattern(place: Place, text: string): Pattern {
  if (text.length > lengthMax) throw corefileError(place, `regex pattern too long: ${text.length} characters`)
  let compiled: RE2JS
  try {
    compiled = RE2JS.compile(text)
  } catch (error) {
    throw corefileError(place, `invalid regex pattern ${JSON.stringify(text)}: ${messageOf(error)}`)
  }
  const names = Object.entries(compiled.namedGroups())
  return {
    match(subject) {
      const matcher = compiled.matcher(subject)
      if (!matcher.find()) return undefined
      const groups = Array.from({ length: matcher.groupCount() + 1 }, (_, at) => matcher.group(at) ?? '')
      return { groups, named: new Map(names.map(([name, at]) => [name, groups[at] ?? ''])) }
    },
  }
}

/** Replaces {1}, {2} and so on with the captured groups. */
export function expand(text: string, { groups }: Match): string {
  return text.replace(/\{(\d+)\}/g, (whole, digits: string) => groups[Number(digits)] ?? whole)
}
