/** Splits a text into the parts that kubectl has printed for people, and the rest. */
import { type Command, isCommand, kubectlCommandIn } from './command.js'
import { endOfDescription, startsDescription } from './description.js'
import { type EventRow, eventRowOf, isEventHeading, withEventsApart } from './event-row.js'
import { isFence, isFiller, isLogEntry, type Line, lineOf } from './line.js'
import { type Heading, headingOf, loneRowOf, type Row, rowOf } from './table.js'

interface Extent {
  /** The range of the part's lines. */
  readonly start: number
  readonly end: number
  /** The kubectl command above it. */
  readonly command: Command | undefined
}

export interface DescriptionPart extends Extent {
  readonly is: 'description'
  /** The lines before the events. It is empty if only the events were pasted. */
  readonly lines: readonly string[]
  /** It is undefined if the description ends before its events. */
  readonly events: readonly EventRow[] | undefined
}

export interface TablePart extends Extent {
  readonly is: 'table'
  readonly rows: readonly Row[]
  /** It is true if the table is all that stands between its command and the next, so that it was not cut. */
  readonly isWhole: boolean
}

export interface LogPart extends Extent {
  readonly is: 'log'
  readonly command: Command
}

export type Part = DescriptionPart | TablePart | LogPart

export interface SplitText {
  readonly lines: readonly Line[]
  readonly parts: readonly Part[]
}

/** Every text with a part has a match, and most logs have none. */
const signs =
  /\b(?:kubectl|Warning|Normal|NAME|Name:|Events:|State:|Exit Code:|Conditions:|Containers:|Restart Count:|Tolerations:|NotReady|Ready)\s|\d\/\d{1,3}\s+[A-Z]/

export function splitText(text: string): SplitText {
  if (!signs.test(text)) return { lines: [], parts: [] }
  const lines = text.split('\n').flatMap(withEventsApart).map(lineOf)
  const parts: Part[] = []
  let command: Command | undefined
  for (let at = 0; at < lines.length; ) {
    const line = lines[at] as Line
    const isPrompt = isCommand(line.text)
    if (isPrompt) command = kubectlCommandIn(line.text)
    const part = isPrompt ? outputOf(lines, at + 1, command) : partAt(lines, at, command)
    if (part) parts.push(part)
    // A command does not apply to the text after its output, except that it can print several objects or tables.
    if (part?.is === 'log' || (!part && !isPrompt && !isFiller(line) && parts.at(-1)?.command === command)) command = undefined
    at = Math.max(at + 1, part?.end ?? 0)
  }
  return { lines, parts }
}

/** Returns the output that only its command identifies: a log, or the lack of a table. */
function outputOf(lines: readonly Line[], start: number, command: Command | undefined): Part | undefined {
  if (command?.verb === 'logs') {
    let end = start
    while (end < lines.length && (isFence(lines[end] as Line) || isFiller(lines[end] as Line))) end++
    const first = end
    while (end < lines.length && !endsLog(lines, end)) end++
    return { is: 'log', start: first, end, command }
  }
  const saysNone = lines[start]?.text.startsWith('No resources found')
  const end = saysNone ? start + 1 : start
  const isEmpty = command?.verb === 'get' && (saysNone || isBeforeCommand(lines, end))
  return isEmpty ? { is: 'table', start, end, command, rows: [], isWhole: true } : undefined
}

function endsLog(lines: readonly Line[], at: number): boolean {
  const line = lines[at] as Line
  return isFence(line) || isCommand(line.text) || partAt(lines, at, undefined) !== undefined
}

function isBeforeCommand(lines: readonly Line[], at: number): boolean {
  const next = lines.slice(at, at + 3).find(({ text }) => text !== '')
  return next !== undefined && isCommand(next.text)
}

function partAt(lines: readonly Line[], start: number, command: Command | undefined): Part | undefined {
  const { text } = lines[start] as Line
  const heading = headingOf(text)
  if (heading) return tableAt(lines, start, heading, command)
  const row = loneRowOf(text)
  if (row) return { is: 'table', start, end: start + 1, command, rows: [row], isWhole: false }
  const fieldsEnd = startsDescription(lines, start) ? endOfDescription(lines, start) : start
  const { events, end } = eventsAt(lines, fieldsEnd)
  if (end === start) return undefined
  return { is: 'description', start, end, command, lines: lines.slice(start, fieldsEnd).map((line) => line.text), events }
}

function tableAt(lines: readonly Line[], start: number, heading: Heading, command: Command | undefined): TablePart {
  const rows: Row[] = []
  let end = start + 1
  let isCut = false
  for (let at = end; at < lines.length; at++) {
    const line = lines[at] as Line
    const row = rowOf(line.text, heading)
    if (!row && !isFiller(line)) break
    isCut ||= !row && line.text !== ''
    if (!row) continue
    rows.push(row)
    end = at + 1
  }
  return { is: 'table', start, end, command, rows, isWhole: !isCut && isBeforeCommand(lines, end) }
}

/** The output of a mount command or a probe gives a message several lines. */
const messageLinesMax = 15
const cutRow = /(?:^| {2})(?:Normal|Warning)(?: +\w+)?$/
const laterMessageLine = /^(?:Mounting (?:command|arguments)|Output|mount(?:\.\w+)?|fsck|stderr|stdout):/

function eventsAt(lines: readonly Line[], start: number): Pick<DescriptionPart, 'events' | 'end'> {
  let events: EventRow[] | undefined
  let end = start
  let pending: string[] = []
  const extendMessage = (): void => {
    const last = events?.pop()
    if (last) events?.push({ ...last, message: last.message + pending.join('') })
    pending = []
  }
  for (let at = start; at < lines.length && at - end <= messageLinesMax; at++) {
    const line = lines[at] as Line
    const row = eventRowOf(line.text)
    const isHeading = /^Events:(?: +<none>)?$/.test(line.text) || isEventHeading(line.text)
    if (row || (isHeading && !events?.length)) {
      extendMessage()
      if (row || line.text.endsWith('<none>')) events ??= []
      if (row) events?.push(row)
      end = at + 1
    } else if (isFiller(line) || (events && cutRow.test(line.text))) {
      if (end > start && at === end && line.text !== '') end = at + 1
    } else if (!events?.length || isHeading || interruptsEvents(lines, at)) {
      break
    } else {
      const isOutput = laterMessageLine.test(line.text)
      // Any other line was probably wrapped by a terminal.
      pending.push((isOutput ? '\n' : ' ') + line.text)
      if (!isOutput && !(at === end && events.at(-1)?.message.endsWith(':'))) continue
      extendMessage()
      end = at + 1
    }
  }
  return { events: events && withoutCutRepetition(events), end }
}

const sameStartLength = 30

/** A paste that ends inside a message would hide the whole message of an earlier attempt. */
function withoutCutRepetition(events: readonly EventRow[]): readonly EventRow[] {
  const last = events.at(-1)
  const isLonger = ({ reason, name, message }: EventRow): boolean =>
    reason === last?.reason &&
    name === last.name &&
    message.length > last.message.length + sameStartLength &&
    message.startsWith(last.message.slice(0, sameStartLength))
  return events.some(isLonger) ? events.slice(0, -1) : events
}

function interruptsEvents(lines: readonly Line[], at: number): boolean {
  const line = lines[at] as Line
  if (isFence(line) || isLogEntry(line) || isCommand(line.text)) return true
  return headingOf(line.text) !== undefined || loneRowOf(line.text) !== undefined || startsDescription(lines, at)
}
