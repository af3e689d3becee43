/**
 * Makes untrusted text safe to print. A terminal obeys control characters, so an object name or a log line could otherwise erase
 * output, forge lines or write to the clipboard.
 */

/** C0 controls except tab, DEL, C1 controls, the line and paragraph separators, and bidirectional embeddings, overrides and isolates. */
const controls = /[\u0000-\u0008\u000a-\u001f\u007f-\u009f\u2028-\u202e\u2066-\u2069]/g

/** The escapes are JSON's, so escaped JSON text still parses to the same data. */
function escapeCharacter(character: string): string {
  if (character === '\n') return '\\n'
  if (character === '\r') return '\\r'
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}

/** Returns a field that must stay on one line, with control characters and line breaks escaped. */
export function escapeLine(text: string): string {
  return text.replace(controls, escapeCharacter)
}

/** Returns text of several lines, with every control character escaped except the line feed. */
export function escapeText(text: string): string {
  return text.replace(controls, (character) => (character === '\n' ? character : escapeCharacter(character)))
}

/** Returns whether `escapeLine` would change the text. */
export function hasControls(text: string): boolean {
  return text.search(controls) >= 0
}
