/** Defines a request of a sequence. Steps are plain JSON, so that a sequence can be shrunk, saved and replayed. */
import { stringifyJson } from '../../../../src/api/codec/exact-json.js'
import type { JsonValue } from '../../../../src/api/object.js'
import type { Call } from '../client.js'

/** Each execution of a sequence replaces this text with an ID of the same length, so that its objects are new. */
export const runMark = 'zzzz'
/** Every generated object has this label, with the ID as its value. Requests for collections select only these objects. */
export const runLabel = 'run'

export const patchTypes = {
  merge: 'application/merge-patch+json',
  json: 'application/json-patch+json',
  strategic: 'application/strategic-merge-patch+json',
  apply: 'application/apply-patch+yaml',
} as const

export interface Step {
  /** Names the resource as discovery does, such as `apps/v1/deployments/scale`. */
  readonly resource: string
  readonly verb: string
  readonly method: Call['method']
  readonly path: string
  readonly query?: Readonly<Record<string, string>>
  readonly contentType?: string
  readonly accept?: string
  readonly body?: JsonValue
  /** If true, the object is read first, and `body` is a merge patch that the client applies to it before the PUT. */
  readonly readFirst?: boolean
}

export function describeStep({ method, path, query = {}, contentType, accept, body, readFirst }: Step): string {
  const search = Object.entries(query).map(([name, value]) => `${name}=${value}`)
  const words = [method, search.length > 0 ? `${path}?${search.join('&')}` : path, contentType, accept && `(accepts ${accept})`]
  return [...words, readFirst && 'the current object, merged with', body !== undefined && stringifyJson(body)].filter(Boolean).join(' ')
}
