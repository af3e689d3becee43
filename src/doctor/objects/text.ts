import { hiddenText } from '../credentials/spans.js'
import { placeholder, redact } from '../credentials/redact.js'
import { hideCredentials, secretReference } from '../credentials/credentials.js'

/** The longest line that `clipped` leaves whole. */
export const lineMax = 300
/** The number of characters that stay at the end of a long line, where a wrapped error often has its root cause. */
const endKept = 100

/** Joins the text into one line, and shortens it for a terminal. */
export function clipped(text: string, max: number = lineMax): string {
  const whole = text
    .split('\n')
    .flatMap((each) => each.trim() || [])
    .join(' ')
  // A cut can separate a credential from the prefix or the flag by which it is recognized.
  const line = whole.length > max ? hideCredentials(whole, () => hiddenText) : whole
  return line.length > max ? `${line.slice(0, max - endKept)} ... ${line.slice(-endKept)}` : line
}

/** Returns the text that follows the name of a list's first items, such as " and 2 more". */
export const andMore = ({ length }: readonly unknown[], shown = 1): string => (length > shown ? ` and ${length - shown} more` : '')

/** Returns the start of a list, such as "a, b, c ...". */
export const firstFew = (names: readonly string[], max = 3): string => names.slice(0, max).join(', ') + (names.length > max ? ' ...' : '')

/** Hides the credentials in a text that the report quotes. It drops their fingerprints, which differ in every run. */
export function withoutCredentials(text: string): string {
  const pieces = hideCredentials(text, placeholder).split(secretReference)
  const redacted = pieces.map((piece, at) => (at % 2 === 0 ? redact(piece) : piece))
  return redacted.join('').replace(/redacted-\d+-[\da-f]{12}(?:-\d+bytes)?/g, hiddenText)
}
