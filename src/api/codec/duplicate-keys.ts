/**
 * Finds duplicate keys in valid JSON, which JSON.parse accepts silently. The common case is cheap, because it only compares the number of
 * keys in the text with the number in the parsed value.
 */
import { endOfString, stringAt } from './json-text.js'

const quote = 0x22
const openBrace = 0x7b
const closeBrace = 0x7d
const openBracket = 0x5b
const closeBracket = 0x5d
const colon = 0x3a

/**
 * Matches the end of every key and rarely anything else, so it gives a fast upper bound on the key count. It skips a quote after a single
 * backslash, because managedFields and annotations have JSON inside strings.
 */
const endOfName = /"(?<![^\\]\\")\s*:/g

/** The maximum number of fields to report, as upstream. */
const violationsMax = 100

/** Longer paths are cut. Otherwise one long name would be copied for every field below it. */
const pathLengthMax = 1024

interface Level {
  /** The path of this object or list. */
  readonly path: string
  /** The keys seen so far, or undefined in a list. */
  readonly names: Set<string> | undefined
  name: string
  index: number
  /** True inside an unknown field, where duplicates are ignored. */
  readonly isUnknown: boolean
  /** Whether the current field is unknown. */
  entersUnknown: boolean
}

export interface StrictViolation {
  readonly path: string
  readonly isUnknown: boolean
}

/** Returns the paths of duplicate keys, such as "spec.containers[0].name". `value` is the parsed form of `text`. */
export function duplicateKeys(text: string, value: unknown): string[] {
  const members = countMembers(value)
  const hasNone = text.match(endOfName)?.length === members || countNames(text) === members
  return hasNone ? [] : strictViolations(text, new Set()).map(({ path }) => path)
}

function countMembers(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0
  let count = 0
  if (Array.isArray(value)) {
    for (const item of value) if (typeof item === 'object') count += countMembers(item)
    return count
  }
  for (const name in value) {
    const member = (value as Record<string, unknown>)[name]
    count += typeof member === 'object' ? 1 + countMembers(member) : 1
  }
  return count
}

function countNames(text: string): number {
  let count = 0
  for (let at = text.indexOf('"'); at >= 0; at = text.indexOf('"', at + 1)) {
    at = endOfString(text, at)
    if (isName(text, at)) count++
  }
  return count
}

/** Returns the duplicate fields and the fields listed in `unknown`, once each, in source order. */
export function strictViolations(text: string, unknown: ReadonlySet<string>): StrictViolation[] {
  const found = new Map<string, StrictViolation>()
  const levels: Level[] = []
  for (let at = 0; at < text.length && found.size < violationsMax; at++) {
    const code = text.charCodeAt(at)
    const level = levels[levels.length - 1]
    if (code === quote) {
      const end = endOfString(text, at)
      if (level?.names && isName(text, end)) {
        const odd = enterMember(level, stringAt(text, at, end), unknown)
        if (odd && !found.has(odd.path)) found.set(odd.path, odd)
      }
      at = end
    } else if (code === openBrace || code === openBracket) {
      const isUnknown = level !== undefined && (level.isUnknown || level.entersUnknown)
      levels.push({
        path: level ? pathOf(level) : '',
        names: code === openBrace ? new Set() : undefined,
        name: '',
        index: 0,
        isUnknown,
        entersUnknown: false,
      })
    } else if (code === closeBrace || code === closeBracket) levels.pop()
    else if (code === 0x2c && level && !level.names) level.index++
  }
  return [...found.values()]
}

function enterMember(level: Level, name: string, unknown: ReadonlySet<string>): StrictViolation | undefined {
  const isTwice = level.names?.has(name) ?? false
  level.names?.add(name)
  level.name = name
  if (level.isUnknown || (!isTwice && unknown.size === 0)) return undefined
  const path = pathOf(level)
  level.entersUnknown = unknown.has(path)
  return isTwice || level.entersUnknown ? { path, isUnknown: level.entersUnknown } : undefined
}

function isName(text: string, end: number): boolean {
  let at = end + 1
  while (text.charCodeAt(at) <= 0x20) at++
  return text.charCodeAt(at) === colon
}

function pathOf({ path, names, name, index }: Level): string {
  if (path.length > pathLengthMax) return path
  const whole = names ? (path === '' ? name : `${path}.${name}`) : `${path}[${index}]`
  return whole.length > pathLengthMax ? `${whole.slice(0, pathLengthMax)}...` : whole
}
