/** Finds and extracts strings in valid JSON text. */
const backslash = 0x5c

/** Returns the index of the closing quote of the string that starts at `from`. */
export function endOfString(text: string, from: number): number {
  let end = text.indexOf('"', from + 1)
  while (text.charCodeAt(end - 1) === backslash && isEscaped(text, end)) end = text.indexOf('"', end + 1)
  return end
}

function isEscaped(text: string, at: number): boolean {
  let slashes = 0
  while (text.charCodeAt(at - 1 - slashes) === backslash) slashes++
  return slashes % 2 === 1
}

/** The string between the quotes at `from` and `end`. */
export function stringAt(text: string, from: number, end: number): string {
  const raw = text.slice(from + 1, end)
  return raw.includes('\\') ? (JSON.parse(`"${raw}"`) as string) : raw
}

/** Matches an escaped backslash, a whole surrogate pair, or half of one, which it captures. */
const surrogateEscapes = /\\\\|\\u[dD][89abAB]\w\w\\u[dD][c-fC-F]\w\w|(\\u[dD][89a-fA-F][\da-fA-F]{2})/g

/** Replaces each escape for half of a surrogate pair with the escape for U+FFFD, as Go's decoder does. The length stays the same. */
export function withoutLoneSurrogates(text: string): string {
  if (!/\\u[dD]/.test(text)) return text
  return text.replace(surrogateEscapes, (matched, half?: string) => (half ? '\\ufffd' : matched))
}
