/** Escapes the characters that Go's JSON encoder escapes and JSON.stringify does not. They occur only inside strings. */
export function withGoEscapes(text: string): string {
  return text.replace(/[&<>\u2028\u2029]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
}
