import { endOfString } from './json-text.js'

/**
 * The nesting limit for all input. Later code recurses once per level, and a stack overflow while V8 compiles a regular expression kills
 * the process. No kind comes close to this depth.
 */
export const depthMax = 500

export function isTooDeep(value: unknown, left = depthMax): boolean {
  if (typeof value !== 'object' || value === null) return false
  if (left === 0) return true
  if (Array.isArray(value)) {
    for (const item of value) if (typeof item === 'object' && isTooDeep(item, left - 1)) return true
    return false
  }
  for (const name in value) {
    const member = (value as Record<string, unknown>)[name]
    if (typeof member === 'object' && isTooDeep(member, left - 1)) return true
  }
  return false
}

/** Checks the depth without parsing. Parsing a million brackets takes half a second and 50 times their size in memory. */
export function isTextTooDeep(text: string): boolean {
  let depth = 0
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at)
    if (code === 0x22) {
      at = endOfString(text, at)
      if (at < 0) return false
    } else if (code === 0x5b || code === 0x7b) {
      if (++depth > depthMax) return true
    } else if (code === 0x5d || code === 0x7d) depth--
  }
  return false
}
