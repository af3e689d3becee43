/** Undoes what terminals, chats and issue trackers do to a log. */
import { stripVTControlCharacters } from 'node:util'
import { taskOutput } from './ansible.js'

const clock = String.raw`\d\d:\d\d:\d\d`
/** The time of a line in the journal or in syslog. The name of the month depends on the locale. */
export const journalTime: string = String.raw`(?:\S{2,5} +\d\d? ${clock}(?:\.\d+)?|\d{4}-\d\d-\d\dT${clock}[\d.]*(?:Z|[+-][\d:]+))`

/** The starts of entries. Two in one line mean that the line breaks were lost. */
const entryStarts: readonly RegExp[] = [
  new RegExp(String.raw`(?<!\S)${journalTime} \S+ [\w.@-]+\[\d+\]: `, 'g'),
  new RegExp(String.raw`(?<!\S)[EFIW]\d{4} ${clock}\.\d{6} `, 'g'),
  /(?<!\S)\{"level":"/g,
]

/** No terminal is narrower. */
const widthMin = 60
const usualWidth = 80

/** Returns the lines that are not empty, as their programs wrote them. */
export function pastedLines(text: string): readonly string[] {
  const plain = stripVTControlCharacters(text)
    .replace(/[“”]/g, '"')
    .replace(/\u00a0/g, ' ')
    // rsyslog escapes tabs and line breaks in this way.
    .replace(/#01[12]/g, ' ')
  return withWholeMessages(unwrapped(plain.split(/\r\n?|\n/)))
    .map(withoutMarkdown)
    .map(withoutMargins)
    .flatMap(taskOutput)
    .map(withoutIndentation)
    .flatMap(splitEntries)
    .filter((line) => line.trim() !== '')
}

const withoutMarkdown = (line: string): string =>
  line
    .replace(/^(?: {0,3}> ?)+|^\s*`{1,3}(?:\w*$)?/, '')
    .replaceAll('**', '')
    .trimEnd()
    .replace(/`{1,3}$/, '')

/** Matches the frame of k9s, the bullets of `minikube logs`, and the name of the file that grep puts before a line. */
const margin = new RegExp(String.raw`^(?:[│║] |\* (?===> |[EFIW]\d{4} |${journalTime})|[\w./-]+: ?(?=[A-Z][a-z]{2} +\d\d? ${clock} ))`)

function withoutMargins(line: string): string {
  const inner = line.replace(margin, '')
  return inner !== line && /[│║]$/.test(inner) ? inner.slice(0, -1).trimEnd() : inner
}

/** Matches an indented line that starts as an entry does: with a time, a level or JSON. The lines of a stack trace keep their indentation. */
const indentedEntry =
  /^\s+(?=\[?\d{2,4}[-/:]\d\d|[EFIW]\d{4} |\{"|(?:time|ts|level)=|\[?(?:ERROR|FATAL|WARN|INFO)|(?:Error|panic|fatal error): |Traceback |[\w-]+: \[)/

const withoutIndentation = (line: string): string => line.replace(indentedEntry, '')

/** Joins the lines that a terminal has broken at its width. A pager cuts lines instead, and marks that with ">" or an ellipsis. */
function unwrapped(lines: readonly string[]): readonly string[] {
  const width = lines.reduce((max, { length }) => Math.max(max, length), 0)
  const startsEntry = (line = ''): boolean => entryStarts.some((start) => line.search(start) === 0)
  const startsAlike = (line: string, next = ''): boolean => line.slice(0, 4) === next.slice(0, 4)
  const isBroken = (line: string, at: number): boolean =>
    line.length === width &&
    !/(?:>|…|\.\.\.)$/.test(line) &&
    Boolean(lines[at + 1]) &&
    !startsEntry(lines[at + 1]) &&
    !startsAlike(line, lines[at + 1])
  const broken = lines.map(isBroken)
  const isWrapped = width === usualWidth || (width >= widthMin && lines.some((line) => startsEntry(line)))
  if (!isWrapped || broken.filter(Boolean).length < 2) return lines
  return lines
    .map((line, at) => (broken[at] ? line : `${line}\n`))
    .join('')
    .split('\n')
}

/** Joins the lines over which YAML folds the message of a status. They are indented more than its key. */
function withWholeMessages(lines: readonly string[]): readonly string[] {
  const result: string[] = []
  for (const line of lines) {
    const keyAt = /^( *(?:- )?)message: \S/.exec(result.at(-1) ?? '')?.[1]?.length
    result.push(keyAt !== undefined && line.search(/\S/) > keyAt ? `${result.pop()} ${line.trim()}` : line)
  }
  return result
}

function splitEntries(line: string): readonly string[] {
  for (const start of entryStarts) {
    const cuts = [...line.matchAll(start)].map(({ index }) => index).slice(1)
    if (cuts.length > 0) return [0, ...cuts].map((from, at) => line.slice(from, cuts[at]).trimEnd())
  }
  return [line]
}
