/** PATCH of objects: JSON patch, merge patch, strategic merge patch. */
import { apiVersionOf, type GroupVersionKind, type JsonValue, type UnknownObject } from '../../api/object.js'
import { parseJsonBody, stringifyJson } from '../../api/codec/exact-json.js'
import { jsonSyntaxError, jsonTypeOf } from '../../api/codec/json-syntax-error.js'
import { withNarrowInts } from '../../api/codec/narrow-ints.js'
import { jsonPatch } from '../../api/patch/json-patch.js'
import { isObject, PatchError } from '../../api/patch/json.js'
import { mergePatch } from '../../api/patch/merge-patch.js'
import { strategicMergePatch } from '../../api/patch/strategic-merge.js'
import { kindCodec } from '../../api/scheme.js'
import {
  badRequest,
  invalid,
  type StatusError,
  tooLarge,
  unexplained,
  unprocessable,
  unrouted,
  unsupportedMediaType,
} from '../../api/status.js'
import { unknownMax } from '../../api/codec/decode.js'
import { goText } from '../../api/structured-merge/go-values.js'
import { messageOf } from '../../base/errors.js'
import { lazily } from '../../base/lazily.js'
import { copyObject } from '../registry/copy-object.js'
import { applyObject, applyType } from './apply.js'
import { type Decodable, fieldValidationOf, noteDuplicates, UndecodableError } from './body.js'
import type { RestDeps, RestRequest } from './context.js'
import { writeResponder } from './forms.js'
import { toServed } from './to-served.js'
import { assertNotForced, bindName, decodeSent, fieldWriter, toTracked, writeRequest } from './write-request.js'

const decoder = new TextDecoder()
const listType = 'application/json-patch+json'
export const strategicType = 'application/strategic-merge-patch+json'

type Patcher = (of: GroupVersionKind, target: JsonValue, patch: JsonValue) => JsonValue

export const patchers: Readonly<Record<string, Patcher>> = {
  [listType]: (_, target, patch) => jsonPatch(target, patch),
  'application/merge-patch+json': (_, target, patch) => mergePatch(target, patch),
  [strategicType]: (of, target, patch) => {
    const schema = kindCodec(of)?.schema
    if (!schema) throw noStrategicMerge()
    const patched = withNarrowInts(schema, strategicMergePatch(schema, target, patch), patch)
    // A strategic merge patch cannot change apiVersion or kind. Non-string values stay, so that decoding rejects them.
    return isObject(patched)
      ? { ...patched, apiVersion: nameOr(patched['apiVersion'], apiVersionOf(of)), kind: nameOr(patched['kind'], of.kind) }
      : patched
  },
}

const nameOr = (given: JsonValue | undefined, known: string) => (given === undefined || typeof given === 'string' ? known : given)

/** Returns the error for a strategic merge patch on a custom resource, whose lists have no patch strategy. */
export function noStrategicMerge(): StatusError {
  return unsupportedMediaType(
    'the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml',
  )
}

export async function patchObject(rest: RestRequest, deps: RestDeps): Promise<void> {
  const { served, info, request, warnings, pacer } = rest
  const type = (request.credentials.header('content-type') ?? '').split(';')[0]?.trim() ?? ''
  if (type === applyType) return applyObject(rest, deps)
  const isCustom = !kindCodec(served.info)
  if (isCustom && (type === strategicType || !Object.hasOwn(patchers, type))) throw noStrategicMerge()
  const patcher = patcherOf(type)
  const answer = writeResponder(rest, deps)
  assertNotForced(request.query)
  const validation = fieldValidationOf(request.query, info.verb)
  const write = writeRequest(rest)
  const bytes = pacer.measure(await request.body())
  const read = lazily(() => readPatch(bytes, type))
  const writer = fieldWriter(rest, deps)
  const stored = await deps.objects.update(write, async (old) => {
    const target = toServed(served, old) as unknown as JsonValue
    const { value: patch, twice } = read()
    if (pacer.isDue()) await pacer.pause()
    const result = applyPatch(patcher, served.info, target, patch)
    if (pacer.isDue()) await pacer.pause()
    // Custom resources are decoded in place, so copy the result, which shares values with the stored object.
    const patched = isCustom ? copyObject(result) : result
    const warn = (message: string) => warnings.push(message)
    const readAs = isCustom || hasVersion(patched) ? served : { info: served.info, codec: ofNoVersion }
    const object = decodePatched({ type, patch, patched }, () => decodeSent(readAs, patched, validation, warn, twice))
    bindName(rest, object)
    if (pacer.isDue()) await pacer.pause()
    return toTracked(rest, object, target as unknown as UnknownObject, writer)
  })
  answer(200, stored)
}

const hasVersion = (patched: JsonValue) => isObject(patched) && Boolean(patched['apiVersion'])

/** The codec for an object whose apiVersion a patch removed. It treats every field as unknown, even metadata. */
const ofNoVersion: Decodable['codec'] = {
  decode(value, unknown) {
    const names = Object.keys(value as object).filter((name) => name !== 'apiVersion' && name !== 'kind')
    for (const name of names.sort()) unknown?.(name)
    return { metadata: {} }
  },
  applyDefaults() {},
}

/** Returns the patcher for a content type, or throws the 415 error of upstream's router. */
export function patcherOf(type: string): Patcher {
  const patcher = Object.hasOwn(patchers, type) ? patchers[type] : undefined
  if (!patcher) throw unrouted(415, '415: Unsupported Media Type')
  return patcher
}

export interface ReadPatch {
  readonly value: JsonValue
  /** A message for each duplicate field. The last value wins. */
  readonly twice: readonly string[]
}

/** Parses a patch. Call it after reading the object, so that NotFound takes precedence over a malformed patch. */
export function readPatch(bytes: Uint8Array, type: string): ReadPatch {
  const isStrategic = type === strategicType
  const malformed = (why: string) => badRequest(isStrategic ? why : `error decoding patch: ${why}`)
  const text = decoder.decode(bytes)
  let value: JsonValue
  try {
    value = parseJsonBody(text)
  } catch (error) {
    throw malformed(jsonSyntaxError(text) ?? messageOf(error))
  }
  const isList = type === listType
  if (value === null) return { value: noPatch(type), twice: [] }
  if (typeof value !== 'object' || Array.isArray(value) !== isList) {
    const wanted = isList ? '[]handlers.jsonPatchOp' : 'map[string]interface {}'
    throw malformed(`json: cannot unmarshal ${jsonTypeOf(value)} into Go value of type ${wanted}`)
  }
  const twice: string[] = []
  noteDuplicates(text, value, twice)
  return { value, twice: isList ? [...twice, ...unknownMembers(value)].map((message) => `json patch ${message}`) : twice }
}

const operationMembers = new Set(['op', 'path', 'from', 'value'])

function unknownMembers(operations: JsonValue): string[] {
  const found = (operations as readonly JsonValue[]).flatMap((operation, index) =>
    Object.keys(operation ?? {}).flatMap((name) => (operationMembers.has(name) ? [] : [`unknown field "[${index}].${name}"`])),
  )
  return found.slice(0, unknownMax)
}

/** Returns the empty patch that a null body stands for. A merge patch cannot be null. */
function noPatch(type: string): JsonValue {
  if (type === listType) return []
  if (type === strategicType) return {}
  throw badRequest('Invalid JSON Patch')
}

interface Patched {
  readonly type: string
  readonly patch: JsonValue
  readonly patched: JsonValue
}

/** Decodes a patched object, and reports a decoding error as an invalid `patch` field. */
export function decodePatched<T>({ type, patch, patched }: Patched, run: () => T): T {
  try {
    return run()
  } catch (error) {
    if (!(error instanceof UndecodableError)) throw error
    const [value, detail] = type === strategicType ? [goText(patch), error.whyOfPatched] : [stringifyJson(patched), error.why]
    throw invalid({ group: '', kind: '' }, '', [{ path: 'patch', reason: 'FieldValueInvalid', value, detail }])
  }
}

export function applyPatch(patcher: Patcher, of: GroupVersionKind, target: JsonValue, patch: JsonValue): JsonValue {
  try {
    return patcher(of, target, patch)
  } catch (error) {
    if (!(error instanceof PatchError)) throw error
    if (error.error === 'malformed') throw badRequest(error.message)
    if (error.error === 'unexplained') throw unexplained(500, error.message)
    if (error.error === 'too large') throw tooLarge(error.message)
    // The response omits the details.
    throw unprocessable()
  }
}
