/** Quoting for POSIX shells: of commands that Quorate runs, and of commands that it suggests. */
import { hasControls } from './terminal-text.js'

/** Quotes any text as one word for a POSIX shell. */
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : quotedWord(text)
}

/** Returns the same word as `shellWord`, always in quotes. */
export function quotedWord(text: string): string {
  // Inside single quotes, fish treats a backslash before a quote or a backslash as an escape. Double quotes work in every shell.
  return `'${text.replace(/'|\\(?=['\\]|$)/g, (character) => (character === "'" ? `'"'"'` : `'"\\\\"'`))}'`
}

type Value = string | number | undefined

/**
 * Builds a command for the user to paste, or a sentence that contains one. Each value becomes exactly one word, and an array becomes
 * one word per item. Do not put quotes around a value.
 *
 * Quoting cannot stop a program from reading a word that starts with "-" as an option, so the placeholder NAME replaces such a value.
 *
 * @example sh`Create it: kubectl create secret tls ${name} -n ${namespace}`
 */
export function sh(literals: TemplateStringsArray, ...values: readonly (Value | readonly Value[])[]): string {
  let text = literals[0] ?? ''
  for (const [at, value] of values.entries()) {
    const continuesWord = /[\w=/.:-]$/.test(text)
    const words = [value].flat().map((item) => String(item ?? ''))
    text += words.map((word, index) => (word.startsWith('-') && (index > 0 || !continuesWord) ? 'NAME' : printableWord(word))).join(' ')
    text += literals[at + 1] ?? ''
  }
  return text
}

/** Returns the same path in a form that no program reads as an option. */
export function pathArgument(path: string): string {
  return path.startsWith('-') ? `./${path}` : path
}

/** Returns whether the text can be typed as one word without quotes. */
export function isPlainWord(text: string): boolean {
  return /^[\p{L}\p{M}\p{N}_@%+=:,./-]+$/u.test(text)
}

/** Scripts run `$(quorate token create --print-join-command)`, where quotes would become part of the address. */
const ipv6Endpoint = /^\[[\da-f:.]+\]:\d+$/i

/** Control characters need $'...' to stay printable. A shell without that syntax still reads one harmless word. */
function printableWord(text: string): string {
  if (isPlainWord(text) || ipv6Endpoint.test(text)) return text
  if (!hasControls(text)) return quotedWord(text)
  return `$'${text.replace(/[^ -~]|['\\]/gu, octalBytes)}'`
}

function octalBytes(character: string): string {
  return Array.from(new TextEncoder().encode(character), (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('')
}
