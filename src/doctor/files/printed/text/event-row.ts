/** Parses one event, as `kubectl describe`, `kubectl get events` and `kubectl events` of any version print it. */
import { age, ageMsOf, isAge } from './ages.js'
import { kindNamed } from './command.js'

export interface EventRow {
  readonly type: string
  readonly reason: string
  readonly message: string
  /** The time since the last occurrence. */
  readonly ageMs?: number | undefined
  readonly firstAgeMs?: number | undefined
  readonly count?: number | undefined
  readonly component?: string | undefined
  readonly host?: string | undefined
  readonly fieldPath?: string | undefined
  /** Only lists of events name the object. */
  readonly kind?: string | undefined
  readonly name?: string | undefined
  readonly namespace?: string | undefined
}

const typeAndReason = /^(?<before>.{0,400}?)(?<!\S)(?<type>Normal|Warning) +(?<reason>[A-Za-z][\w:.-]+) +(?<after>\S.*)/
const interval = String.raw`(?<last>${age})(?: +\(x(?<count>\d+) over (?<first>${age})\))?`
const leadingInterval = new RegExp(`^${interval} +`)
const listStart = new RegExp(String.raw`^(?:(?<namespace>[a-z\d][a-z\d-]*) +)?${interval}$`)
const oldStart = new RegExp(String.raw`^(?:(?<namespace>[a-z][a-z\d-]*) +)?(?<a>${age}) +(?<b>${age}) +(?<count>\d+) +(?<columns>.+)`)
const subObject = /spec\.(?:init|ephemeral)?[cC]ontainers\{[^}]+\}/
/** Matches "kubelet", "kubelet, node-1" and "{kubelet node-1}". */
const source = /^\{?(?<component>[a-z][\w./-]*)(?:(?:, |(?<=\{\S{1,60}) )(?<host>[^\s}]*))?\}?(?<gap> +|$)/
const listedObject = /^(?<resource>[A-Za-z][\w.-]*)\/(?<name>\S+) +/
/** A row that has lost its age needs a reason that no program's own warning starts with. */
const typicalReason = /^(?:Failed\w*|BackOff|Unhealthy|[A-Z][a-z]+(?:[A-Z][a-z]+)*(?:Failed|Error))$/

/** Returns whether the line is the heading of a table of events. */
export const isEventHeading = (text: string): boolean =>
  /^(?:NAMESPACE +|Events: +)?(?:Type(?! +Status)|LAST ?SEEN|FIRST ?SEEN|FirstSeen) /i.test(text) &&
  /\bReason +(?:Age|Object|Kind|Source|Message)\b/i.test(text)

const joinedRow = new RegExp(String.raw` (?=Events: |(?:Normal|Warning) {1,9}[A-Z]\w{1,60} {1,30}${age} )`)

/** Restores the line breaks of a description's events, which Markdown removes outside a code block. */
export function withEventsApart(line: string): readonly string[] {
  const pieces = line.split(joinedRow)
  return pieces.slice(1).some((piece) => !piece.startsWith('Events:')) && /\w/.test(pieces[0] ?? '') ? pieces : [line]
}

export function eventRowOf(text: string): EventRow | undefined {
  const { before, type, reason, after } = typeAndReason.exec(text)?.groups ?? {}
  if (before === undefined || !type || !reason || !after) return undefined
  const start = before.trim()
  const isPadded = text.includes(`${reason}  `) || text.includes(`${type}  `)
  const details = /^(?:Events:)?$/.test(start)
    ? describedRow(reason, after, isPadded)
    : (oldRow(start, after, isPadded) ?? listedRow(start, after) ?? (isPadded ? cutOldRow(start, after) : undefined))
  return details && { type, reason, ...details }
}

type Details = Omit<EventRow, 'type' | 'reason'>

/** The columns are Type, Reason, Age, From and Message. */
function describedRow(reason: string, after: string, isPadded: boolean): Details | undefined {
  const match = leadingInterval.exec(after)
  if (match) return { ...timesOf(match.groups), ...sourceAndMessage(after.slice(match[0].length), isPadded) }
  if (!typicalReason.test(reason)) return undefined
  return objectAndMessage(after) ?? sourceAndMessage(after, !/^(?:kubelet|default-scheduler)\b/.test(after))
}

/** The columns are NAMESPACE, LAST SEEN, TYPE, REASON, OBJECT and MESSAGE. Before v1.14, the object had only its kind. */
function listedRow(start: string, after: string): Details | undefined {
  const groups = listStart.exec(start)?.groups
  if (!groups) return undefined
  const [word = ''] = after.split(' ', 1)
  const kind = /^[A-Z]/.test(word) ? kindNamed(word) : undefined
  const rest = objectAndMessage(after) ?? { kind, message: kind ? after.slice(word.length).trim() : after }
  return { ...timesOf(groups), namespace: groups.namespace, ...rest }
}

function objectAndMessage(text: string): Details | undefined {
  const match = listedObject.exec(text)
  const { resource = '', name } = match?.groups ?? {}
  if (!match) return undefined
  const kind = kindNamed(resource) ?? resource
  const rest = text.slice(match[0].length)
  // With -o wide, SUBOBJECT and SOURCE precede the message, and FIRST SEEN, COUNT and NAME follow it.
  const [first = '', count, own] = rest.split(/ +/).slice(-3)
  if (!isAge(first) || !own?.startsWith(`${name}.`)) return { kind, name, message: rest }
  const middle = rest.slice(0, rest.lastIndexOf(` ${first} `))
  const fieldPath = middle.startsWith('spec.') ? subObject.exec(middle)?.[0] : undefined
  const said = sourceAndMessage(middle.slice(fieldPath?.length).trim(), false)
  return { kind, name, fieldPath, firstAgeMs: ageMsOf(first), count: Number(count), ...said }
}

/**
 * Before v1.8, a description had FirstSeen, LastSeen, Count, From and SubObjectPath before the type. Before v1.12, a list had LAST SEEN,
 * FIRST SEEN, COUNT, NAME, KIND and SUBOBJECT there, and SOURCE after the reason.
 */
function oldRow(start: string, after: string, isPadded: boolean): Details | undefined {
  const { namespace, a, b, count, columns } = oldStart.exec(start)?.groups ?? {}
  if (!columns) return undefined
  const [ageMs, firstAgeMs] = [ageMsOf(a), ageMsOf(b)].toSorted((x = 0, y = 0) => x - y)
  const common = { namespace, ageMs, firstAgeMs, count: Number(count), fieldPath: subObject.exec(columns)?.[0] }
  const [name = '', kind = ''] = columns.split(/ +/)
  if (/^[A-Z]/.test(kind) && !name.endsWith(','))
    return { ...common, kind, name: name.replace(/\.[\da-f]{16}$/, ''), ...sourceAndMessage(after, isPadded) }
  const { component, host } = source.exec(columns)?.groups ?? {}
  return { ...common, component, host: host || undefined, message: after }
}

/** A row of an old list is wide, so people often copy it from the column KIND on. */
function cutOldRow(start: string, after: string): Details | undefined {
  const [, name, word = ''] = /^(?:(\S+) +)?([A-Z]\w+)(?: +spec\.\S+)?$/.exec(start) ?? []
  const kind = kindNamed(word)
  return kind ? { kind, name, ...sourceAndMessage(after, true) } : undefined
}

function timesOf({ last, count, first }: Partial<Record<string, string>> = {}): Omit<Details, 'message'> {
  return { ageMs: ageMsOf(last), firstAgeMs: ageMsOf(first), count: count ? Number(count) : undefined }
}

/** The source can be empty. In padded columns, a word before a single space is therefore the start of the message. */
function sourceAndMessage(text: string, isPadded: boolean): Details {
  const match = source.exec(text)
  const { component, host, gap = '' } = match?.groups ?? {}
  const isSource = match && (!isPadded || gap.length > 1 || /^kubelet$|-(?:scheduler|controller)$/.test(component ?? ''))
  return isSource ? { component, host: host || undefined, message: text.slice(match[0].length) } : { message: text }
}
