/** Compares the responses of the two servers. The wording of error messages is not compared, and neither are values that a server chooses. */
import { stringifyJson } from '../../../../src/api/codec/exact-json.js'
import type { JsonObject, JsonValue } from '../../../../src/api/object.js'
import { isObject } from '../../../../src/api/patch/json.js'
import type { Status } from '../../../../src/api/types/meta-v1.js'
import { jsonKey } from '../../../../src/api/same-json.js'

export interface Outcome {
  /** This is 0 if the server closed the connection without a response. */
  readonly code: number
  readonly warnings: readonly string[]
  readonly body: JsonValue
  /** Tells whether a write changed the resourceVersion and the content. The latter is unknown after a write to another kind or version. */
  readonly effect?: `${'same' | 'new'} version of ${'same' | 'new' | 'unknown'} content`
}

export interface Difference {
  /** Describes the difference without values or indexes, such as `cause missing FieldValueInvalid spec.ports[].port`. */
  readonly summary: string
  /** Holds the values or messages of both servers. */
  readonly detail: string
  /** Whether the servers may now have different objects, so that later steps cannot be compared. */
  readonly diverges: boolean
}

/** Returns whether a controller inside the API server writes the status of the resource, at a time of its own. */
export const hasServerStatus = (resource: string): boolean => /\/(customresourcedefinitions|apiservices|flowschemas)\b/.test(resource)

/** Matches the values that each server chooses. Generated requests have only times before 2022. */
const chosen = new RegExp(
  [
    /20(2[2-9]|[3-9]\d)-\d\d-\d\dT[\d:.]+Z/,
    /[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/,
    /10\.(9[6-9]|1[01]\d)\.\d+\.\d+/,
    /^eyJ[\w.-]+$/,
    /kube-api-access-\w{5}/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
)

function masked(value: JsonValue | undefined, key: string): JsonValue | undefined {
  if (typeof value === 'number') return /nodePort$/i.test(key) && value >= 30000 && value <= 32767 ? '<port>' : value
  if (typeof value !== 'string') return value
  if (key === 'resourceVersion' && /^\d+$/.test(value)) return '<version>'
  const text = value.replace(chosen, '<chosen>')
  return key === 'cells' ? text.replace(/\b(\d+[smh])+\b/g, '<age>').replace(/:3\d{4}\//g, ':<port>/') : text
}

const managerKey = (entry: JsonValue): string =>
  isObject(entry) ? stringifyJson([entry['manager'], entry['operation'], entry['apiVersion'], entry['subresource']]) : ''

const isStatusEntry = (entry: JsonValue): boolean => isObject(entry) && entry['subresource'] === 'status'

function normalized(value: JsonValue, ignoresStatus: boolean, key = '', parent: JsonObject = {}): JsonValue {
  if (Array.isArray(value)) {
    const items = value.map((item) => normalized(item, ignoresStatus, key, parent))
    // Kubernetes lists a user's rules in the order of a Go map.
    if (/^(nonR|r)esourceRules$/.test(key) && 'incomplete' in parent) return items.map(jsonKey).sort()
    if (key !== 'managedFields') return items
    // The order of the entries depends on the second in which each was written.
    const kept = items.filter((entry) => !(ignoresStatus && isStatusEntry(entry)))
    return Object.fromEntries(kept.map((entry) => [`[${managerKey(entry).replace(/[[\]]/g, '')}]`, entry]))
  }
  if (!isObject(value)) return masked(value, key) ?? null
  // A Table's cells show parts of the status.
  const isIgnored = (name: string): boolean =>
    (ignoresStatus && name === 'cells') ||
    (key === 'columnDefinitions' && name === 'description') ||
    (ignoresStatus && name === 'managedFields' && Array.isArray(value[name]) && value[name].every(isStatusEntry)) ||
    (ignoresStatus && name === 'status' && 'metadata' in value)
  const entries = Object.entries(value).filter(([name]) => !isIgnored(name))
  return Object.fromEntries(entries.map(([name, part]) => [name.replace(chosen, '<chosen>'), normalized(part, ignoresStatus, name, value)]))
}

const general = (path: string): string => path.replace(/\[[^\]]*\]|\bk:\{[^}]*\}/g, '[]')
const brief = (value: unknown): string => (value === undefined ? 'nothing' : stringifyJson(value).slice(0, 400))
const both = (expected: unknown, actual: unknown): string => `Kubernetes: ${brief(expected)}, Quorate: ${brief(actual)}`
/** Removes the names, values and numbers from a message. */
const gist = (message = ''): string => general(message.replace(/\\?"[^"]*"/g, '""').replace(/\w*\d\w*/g, 'N')).slice(0, 100)

function valueDifferences(expected: JsonValue | undefined, actual: JsonValue | undefined, path: string): Difference[] {
  if (Array.isArray(expected) && Array.isArray(actual) && expected.length === actual.length)
    return expected.flatMap((item, index) => valueDifferences(item, actual[index], `${path}[${index}]`))
  if (isObject(expected) && isObject(actual))
    return Object.keys({ ...expected, ...actual }).flatMap((key) => valueDifferences(expected[key], actual[key], `${path}.${key}`))
  if (expected === actual) return []
  const how = actual === undefined ? 'missing' : expected === undefined ? 'extra' : 'differs'
  return [{ summary: `body ${how} ${general(path)}`, detail: `${path}: ${both(expected, actual)}`, diverges: true }]
}

const statusOf = ({ body }: Outcome): Status | undefined => (isObject(body) && body['kind'] === 'Status' ? (body as Status) : undefined)

/** Maps the reason and field of each cause to its message. */
function causesOf(status: Status | undefined): Map<string, string> {
  return new Map(status?.details?.causes?.map(({ reason = '', field = '', message = '' }) => [`${reason} ${field}`, message]))
}

function codeDifferences(expected: Outcome, actual: Outcome): Difference[] {
  const [kubernetes, quorate] = [statusOf(expected), statusOf(actual)]
  const failure = kubernetes?.status === 'Failure' ? kubernetes : quorate
  const causes = failure?.code === 422 ? [...causesOf(failure).keys()].map(general) : []
  return (causes.length > 0 ? causes : [gist(failure?.message)]).map((why) => ({
    summary: `code ${expected.code} is ${actual.code}: ${why}`,
    detail: both(kubernetes?.message, quorate?.message),
    diverges: expected.code < 400 || actual.code < 400,
  }))
}

function statusDifferences(expected: Status, actual: Status): Difference[] {
  const [kubernetes, quorate] = [causesOf(expected), causesOf(actual)]
  const only = (how: string, own: Map<string, string>, other: Map<string, string>): Difference[] =>
    [...own]
      .filter(([cause]) => !other.has(cause))
      .map(([cause, message]) => ({ summary: `cause ${how} ${general(cause)}`, detail: `${cause}: ${message}`, diverges: false }))
  const head = ({ status, reason, details: { name, group, kind } = {} }: Status): JsonValue =>
    normalized({ status, reason, name, group, kind } as JsonObject, false)
  const heads = valueDifferences(head(expected), head(actual), '').map(({ summary, detail }) => ({
    summary: `${summary.replace('body', 'status')} of ${expected.code}`,
    detail: `${detail}. ${both(expected.message, actual.message)}`,
    diverges: false,
  }))
  return [...heads, ...only('missing', kubernetes, quorate), ...only('extra', quorate, kubernetes)]
}

function warningDifferences(expected: Outcome, actual: Outcome): Difference[] {
  const textsOf = ({ warnings }: Outcome): string[] =>
    warnings.map((header) => header.replace(/^299 - "|"$/g, '').replace(chosen, '<chosen>'))
  const only = (how: string, own: string[], other: string[]): Difference[] =>
    own.filter((text) => !other.includes(text)).map((text) => ({ summary: `warning ${how} ${gist(text)}`, detail: text, diverges: false }))
  return [...only('missing', textsOf(expected), textsOf(actual)), ...only('extra', textsOf(actual), textsOf(expected))]
}

/** "Missing" and "extra" describe Quorate's response. */
export function compare(resource: string, expected: Outcome, actual: Outcome): Difference[] {
  if (expected.code !== actual.code) return codeDifferences(expected, actual)
  const warnings = warningDifferences(expected, actual)
  const [kubernetes, quorate] = [statusOf(expected), statusOf(actual)]
  if (kubernetes && quorate) return [...statusDifferences(kubernetes, quorate), ...warnings]
  const bodyOf = ({ body }: Outcome): JsonValue => normalized(body, hasServerStatus(resource))
  const bodies = valueDifferences(bodyOf(expected), bodyOf(actual), '')
  if (bodies.length > 0 || expected.effect === actual.effect) return [...bodies, ...warnings]
  return [{ summary: `${expected.effect} is ${actual.effect}`, detail: both(expected.effect, actual.effect), diverges: true }, ...warnings]
}
