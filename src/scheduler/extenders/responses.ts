/**
 * Decodes the responses of extenders, whose types are in k8s.io/kube-scheduler/extender/v1. As in Go, field names ignore case, and a
 * missing or null field has its zero value. Each function throws an Error for text that is not JSON or has a value of the wrong type.
 */
import { isRecord } from '../../base/record.js'

export interface FilterResponse {
  /** The names from `Nodes`. */
  readonly nodes: readonly string[]
  readonly nodeNames: readonly string[] | undefined
  /** The reasons by node name. */
  readonly failed: ReadonlyMap<string, string>
  readonly unresolvable: ReadonlyMap<string, string>
  readonly error: string
}

export interface MetaVictims {
  readonly uids: readonly string[]
  readonly violations: number
}

export function filterResponse(text: string): FilterResponse {
  const result = parse(text)
  const nodeNames = field(result, 'NodeNames')
  return {
    nodes: list(field(field(result, 'Nodes'), 'items')).map((node) => string(field(field(node, 'metadata'), 'name'))),
    nodeNames: nodeNames === undefined ? undefined : list(nodeNames).map(string),
    failed: map(field(result, 'FailedNodes'), string),
    unresolvable: map(field(result, 'FailedAndUnresolvableNodes'), string),
    error: string(field(result, 'Error')),
  }
}

export function prioritizeResponse(text: string): readonly { readonly host: string; readonly score: number }[] {
  return list(parse(text)).map((each) => ({ host: string(field(each, 'Host')), score: integer(field(each, 'Score')) }))
}

/** Returns the victims by node name. */
export function preemptResponse(text: string): ReadonlyMap<string, MetaVictims> {
  return map(field(parse(text), 'NodeNameToMetaVictims'), (victims) => ({
    uids: list(field(victims, 'Pods')).map((pod) => string(field(pod, 'UID'))),
    violations: integer(field(victims, 'NumPDBViolations')),
  }))
}

/** Returns the error that the extender reports, or ''. */
export function bindResponse(text: string): string {
  return string(field(parse(text), 'Error'))
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch (error) {
    throw new Error('the response of the extender is not JSON', { cause: error })
  }
}

function typed<T>(value: unknown, zero: T, isRight: (value: unknown) => boolean, wanted: string): T {
  if (value === undefined || value === null) return zero
  if (!isRight(value)) throw new Error(`the response of the extender has a value of the wrong type where ${wanted} belongs`)
  return value as T
}

const string = (value: unknown): string => typed(value, '', (each) => typeof each === 'string', 'a string')
const integer = (value: unknown): number => typed(value, 0, Number.isInteger, 'an integer')
const list = (value: unknown): readonly unknown[] => typed(value, [], Array.isArray, 'a list')
const entries = (value: unknown): [string, unknown][] => Object.entries(typed(value, {}, isRecord, 'an object'))

function map<T>(value: unknown, decode: (value: unknown) => T): ReadonlyMap<string, T> {
  return new Map(entries(value).map(([key, each]) => [key, decode(each)]))
}

function field(object: unknown, name: string): unknown {
  return entries(object).findLast(([key]) => key.toLowerCase() === name.toLowerCase())?.[1] ?? undefined
}
