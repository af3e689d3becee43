/** Builds the commands that correct a file on a host. They change single lines, so that comments and layout stay as they are. */
import { quotedWord } from '../../../base/shell-word.js'
import { hasControls } from '../../../base/terminal-text.js'
import { portableSed, sedInPlace } from '../../checks/scripts.js'
import { escapeRegExp } from '../../../base/reg-exp.js'
import type { HostView } from '../view.js'

/** A sed command, or undefined if the file's layout does not allow the edit. */
export type Edit = string | undefined

const asPattern = (text: string): string => text.replace(/[\\|.*[\]^$]/g, (character) => (character === '|' ? '[|]' : `\\${character}`))
const asReplacement = (text: string): string => text.replace(/[\\|&]/g, '\\$&')

/** Returns the number of the first line after line `after` that has `part` as a whole word outside a comment, or 0. */
export function lineOf(text: string, part: string, after = 0): number {
  const word = new RegExp(`^[^#]*(?<![\\w-])${escapeRegExp(part)}(?![\\w./:=-])`)
  return text.split('\n').findIndex((line, at) => at >= after && word.test(line)) + 1
}

/** Replaces `from` with `to` in the first line that has it. */
export function replaceText(text: string, from: string, to: string, after = 0): Edit {
  const line = lineOf(text, from, after)
  return line === 0 || hasControls(from + to) ? undefined : `${line}s|${asPattern(from)}|${asReplacement(to)}|`
}

/** Replaces a YAML field's value, whether or not it is in quotes. */
export function replaceField(text: string, field: string, from: string | number, to: string | number, after = 0): Edit {
  const written = [`${from}`, `"${from}"`, `'${from}'`].find((value) => lineOf(text, `${field}: ${value}`, after) > 0)
  return written && replaceText(text, `${field}: ${written}`, `${field}: ${to}`, after)
}

/** Sets a quantity in the YAML mapping `section`. The file can spell the old value in another way than the parsed manifest, as in 1000 and 1k. */
export function setQuantity(text: string, section: string, name: string, to: string): Edit {
  const line = lineOf(text, `${name}:`, lineOf(text, `${section}:`))
  return line === 0 ? undefined : `${line}s|${asPattern(name)}: *[^ ,}]*|${name}: ${asReplacement(to)}|`
}

export function replaceLine(line: number, to: string): Edit {
  return hasControls(to) ? undefined : `${line}s|.*|${asReplacement(to)}|`
}

/** Sets a flag in a manifest, a unit file or a file of flags. With `value` undefined, it removes the flag. */
export function setFlag(text: string, name: string, value: string | undefined): Edit {
  const lines = text.split('\n')
  const flag = new RegExp(`^[^#]*?(--${escapeRegExp(name)}(?:=[^\\s"']*)?)(?=[\\s"']|$)`)
  const at = lines.findLastIndex((line) => flag.test(line))
  const written = flag.exec(lines[at] ?? '')?.[1]
  const wanted = `--${name}=${value}`
  if (hasControls(wanted + (written ?? ''))) return undefined
  if (written === undefined) {
    const execStart = lines.findLastIndex((line) => /^ExecStart=\S/.test(line))
    if (execStart >= 0 && value !== undefined) return `${execStart + 1}s|^[^ ]*|& ${asReplacement(wanted)}|`
    const first = lines.findIndex((line) => /^ *- --/.test(line))
    const item = lines[first]?.replace(/--.*/, '')
    return item === undefined || value === undefined ? undefined : insertBefore(first + 1, [item + wanted])
  }
  if (value !== undefined) return `${at + 1}s|${asPattern(written)}|${asReplacement(wanted)}|`
  return /^ *- /.test(lines[at] ?? '') ? `${at + 1}{\\|${asPattern(written)}|d;}` : `${at + 1}s|${asPattern(written)}||`
}

/** Inserts lines at the start of the YAML list that the field holds. */
export function prependItem(text: string, field: string, item: readonly string[]): Edit {
  const line = lineOf(text, `${field}:`)
  const indent = line > 0 ? /^( *)- /.exec(text.split('\n')[line] ?? '')?.[1] : undefined
  if (indent === undefined || item.some(hasControls)) return undefined
  return insertBefore(
    line + 1,
    item.map((part, at) => `${indent}${at === 0 ? '-' : ' '} ${part}`),
  )
}

/** Prints new lines while the hold space keeps the old one. POSIX sed has no "\n" in a replacement, and no one-line form of "i". */
function insertBefore(line: number, added: readonly string[]): Edit {
  return `${line}{h;${added.map((text) => `s|.*|${asReplacement(text)}|p;`).join('')}g;}`
}

/** Prefers double quotes, which stay readable when a command for another host puts the script in single quotes. */
const quoted = (edit: string): string => (/[$`"!]|\\\\|\\$/.test(edit) ? quotedWord(edit) : `"${edit}"`)

/** Returns the script that applies the edits, or undefined unless all of them are possible. */
export function editScript(view: HostView, file: string, edits: readonly Edit[]): string | undefined {
  if (edits.length === 0 || edits.includes(undefined)) return undefined
  const options = edits.map((edit) => `-e ${quoted(edit ?? '')}`).join(' ')
  // A node that is only a directory is on the user's own machine.
  return view.canRun ? sedInPlace(view.shown(file), options) : portableSed(view.shown(file), options)
}
