import type { Headers } from '../handler.js'

/**
 * Upstream's limits. If the warnings exceed `totalMax` characters, each is truncated to `eachMax`, and any that still do not fit are
 * dropped.
 */
const totalMax = 4 * 1024
const eachMax = 256

const lengthOf = (texts: readonly string[]) => texts.reduce((sum, text) => sum + text.length, 0)

/** Adds Warning headers with the code 299, "miscellaneous persistent warning" (RFC 7234, KEP-1693). */
export function withWarnings(headers: Headers, warnings: readonly string[]): Headers {
  if (warnings.length === 0) return headers
  return { ...headers, warning: bounded([...new Set(warnings)].filter((text) => text !== '')).map((text) => `299 - "${headerText(text)}"`) }
}

function bounded(warnings: readonly string[]): readonly string[] {
  if (lengthOf(warnings) <= totalMax) return warnings
  let left = totalMax
  return warnings.map((text) => text.slice(0, eachMax)).filter((text) => (left -= text.length) >= 0)
}

/** Replaces control characters, escapes quotes and encodes the text as UTF-8 for a header. */
function headerText(text: string): string {
  const printable = text.replace(/[\p{Cc}]+/gu, ' ').replace(/["\\]/g, '\\$&')
  return Buffer.from(printable, 'utf8').toString('latin1')
}
