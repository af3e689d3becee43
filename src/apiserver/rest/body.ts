/** From a request's body to an object of the resource's kind. Every refusal says what was wrong with the body. */
import { parseJsonBody } from '../../api/codec/exact-json.js'
import { readYaml } from '../../api/codec/yaml/read-yaml.js'
import { duplicateKeys, oddMembers } from '../../api/codec/duplicate-keys.js'
import { jsonFault, jsonTypeOf } from '../../api/codec/json-fault.js'
import { DecodeError, unknownMax } from '../../api/codec/decode.js'
import { assertIntsAsSuch } from '../../api/codec/float-for-int.js'
import { decodeProtobuf, protobufType } from '../../api/codec/protobuf.js'
import type { GroupVersionKind, JsonValue, UnknownObject } from '../../api/object.js'
import { apiVersionOf, parseApiVersion } from '../../api/object.js'
import { badRequest, StatusError, unsupportedMediaType } from '../../api/status.js'
import { assertCustomType } from './custom-type.js'
import { invalidQuery, optionsKind } from './queries.js'
import { messageOf } from '../../base/errors.js'
import { kindCodec } from '../../api/scheme.js'
import type { ServedResource } from '../registry/resource.js'

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true })

interface Reading {
  /** Gets a message for each member that is there twice; of those the last counts. */
  readonly twice?: string[]
  /** What should be in the body. */
  readonly kind: string
}

/** Throws BadRequest of what cannot be read, UnsupportedMediaType of what nobody reads here. */
export function parseBody(bytes: Uint8Array, contentType: string | undefined, { twice, kind }: Reading): JsonValue {
  const type = mediaTypeOf(contentType)
  const refuse = (why: string) =>
    badRequest(`the object provided is unrecognized (must be of type ${kind}): ${why} (${beginningOf(bytes)})`)
  if (type === protobufType) {
    try {
      return decodeProtobuf(bytes)
    } catch (error) {
      throw refuse(messageOf(error))
    }
  }
  const isYaml = type === 'application/yaml'
  if (!isYaml && type !== 'application/json') {
    throw unsupportedMediaType(
      'the body of the request was in an unknown format - accepted media types include: application/json, application/yaml, application/vnd.kubernetes.protobuf',
    )
  }
  let text: string
  try {
    text = decoder.decode(bytes)
  } catch {
    throw refuse('the request body is not valid UTF-8')
  }
  let value: JsonValue
  try {
    value = isYaml ? readYaml(text, twice ?? []) : parseJsonBody(text)
  } catch (error) {
    throw refuse(isYaml ? messageOf(error) : `couldn't get version/kind; json parse error: ${jsonFault(text) ?? messageOf(error)}`)
  }
  if (twice && !isYaml) {
    noteDuplicates(text, value, twice)
    if (twice.length > 0) textsOf.set(twice, text)
  }
  return value
}

const parameter = /^\s*[!#$%&'*+.^`|~\w-]+\s*=\s*(?:"(?:[^"\\]|\\.)*"|[!#$%&'*+.^`|~\w-]+)\s*$/

/** In small letters; '' of one whose parameters are none (RFC 9110). Bodies without a type are JSON. */
export function mediaTypeOf(contentType: string | undefined): string {
  if (!contentType) return 'application/json'
  if (contentType === 'application/json' || contentType === protobufType) return contentType
  const [type = '', ...parameters] = contentType.split(';')
  const isWellFormed = parameters.every((text, i) => parameter.test(text) || (text.trim() === '' && i === parameters.length - 1))
  return isWellFormed ? type.trim().toLowerCase() : ''
}

/** The JSON in which members were found twice. */
const textsOf = new WeakMap<readonly string[], string>()

/** Enough of a body to know it by: text where it is an object's, else as hexadecimal digits. */
function beginningOf(bytes: Uint8Array): string {
  if (bytes.length === 0) return '<empty>'
  const shown = bytes.subarray(0, shownMax)
  const text =
    bytes[0] === 0x7b ? new TextDecoder().decode(shown) : Array.from(shown, (byte) => byte.toString(16).padStart(2, '0')).join('')
  return bytes.length > shownMax ? `${text} ...` : text
}

const shownMax = 30

export function noteDuplicates(text: string, value: JsonValue, twice: string[]): void {
  for (const path of duplicateKeys(text, value)) twice.push(duplicateField(path))
}

const duplicateField = (path: string) => `duplicate field "${path}"`

export type FieldValidation = 'Ignore' | 'Warn' | 'Strict'

/** Of the query: Warn is the default (KEP-2885). */
export function fieldValidationOf(query: URLSearchParams, verb: string): FieldValidation {
  const value = query.get('fieldValidation') ?? ''
  if (value === '') return 'Warn'
  if (value === 'Ignore' || value === 'Warn' || value === 'Strict') return value
  const detail = 'supported values: "", "Ignore", "Strict", "Warn"'
  throw invalidQuery(optionsKind(verb), { path: 'fieldValidation', reason: 'FieldValueNotSupported', value, detail })
}

/** The body is no object of its kind: a member has another type, or (strictly) one is not known. */
export class UndecodableError extends StatusError {
  /** `why` is said after what it was to be. */
  constructor(
    { version, kind }: GroupVersionKind,
    readonly why: string,
    given = kind,
    /** The same of an object that a patch has put together. */
    readonly whyOfPatched = why,
  ) {
    super(badRequest(`${given} in version "${version}" cannot be handled as a ${kind}: ${why}`).status)
  }
}

/** What is decoded: a served resource, or what else comes in a body. */
export interface Decodable {
  readonly info: GroupVersionKind
  readonly codec: Pick<ServedResource['codec'], 'decode' | 'applyDefaults'>
}

/** The value as an object of the resource's kind, decoded and defaulted. `twice`: what parsing has found already. */
export function decodeObject(
  served: Decodable,
  value: JsonValue,
  validation: FieldValidation,
  warn: (message: string) => void,
  twice: readonly string[] = [],
): UnknownObject {
  const { info, codec } = served
  const wanted = apiVersionOf(info)
  // As Go reads it, null leaves every member unset.
  if (value === null) value = {}
  if (typeof value !== 'object' || Array.isArray(value))
    throw badRequest(
      `the object provided is unrecognized (must be of type ${info.kind}): couldn't get version/kind; json parse error: json: cannot unmarshal ${jsonTypeOf(value)} into an object`,
    )
  if ('typeId' in info && info.typeId === 'custom') assertCustomType(info, value)
  const apiVersion = value['apiVersion'] ?? undefined
  const kind = value['kind'] ?? undefined
  if (apiVersion !== undefined && apiVersion !== '' && apiVersion !== wanted) {
    const { group, version } = parseApiVersion(String(apiVersion))
    const why = `no kind ${JSON.stringify(String(kind ?? ''))} is registered for version ${JSON.stringify(String(apiVersion))}`
    throw new UndecodableError({ group, version, kind: info.kind }, why, String(kind ?? ''))
  }
  if (kind !== undefined && kind !== '' && kind !== info.kind) {
    throw new UndecodableError(info, 'the kind in the data does not match the expected kind', String(kind))
  }
  const unknown: string[] = []
  let object: UnknownObject
  const schema = kindCodec(info)?.schema
  try {
    if (schema) assertIntsAsSuch(schema, value)
    object = codec.decode(
      kind && apiVersion ? value : { ...value, kind: info.kind, apiVersion: wanted },
      validation === 'Ignore' ? undefined : (path) => unknown.length < unknownMax && unknown.push(path),
    )
  } catch (error) {
    throw error instanceof DecodeError ? new UndecodableError(info, error.message, info.kind, error.whenConverted) : error
  }
  if (unknown.length > 0 || (twice.length > 0 && validation !== 'Ignore')) {
    const text = schema && textsOf.get(twice)
    const faults = text ? faultsInOrder(text, unknown) : [...twice, ...unknown.map(unknownField)]
    if (validation === 'Strict') throw new UndecodableError(info, `strict decoding error: ${strictText(twice, faults)}`)
    for (const fault of faults) warn(fault)
  }
  codec.applyDefaults(object)
  return object
}

const unknownField = (path: string) => `unknown field "${path}"`

/** JSON of a built-in kind is read once, and what is odd is told as it comes. */
const faultsInOrder = (text: string, unknown: readonly string[]) =>
  oddMembers(text, new Set(unknown)).map(({ path, isUnknown }) => (isUnknown ? unknownField(path) : duplicateField(path)))

/** YAML's complaints come as one, of a line each. */
function strictText(twice: readonly string[], faults: readonly string[]): string {
  const isYaml = twice[0]?.startsWith('line ')
  if (!isYaml) return faults.join(', ')
  return [`yaml: unmarshal errors:\n  ${twice.join('\n  ')}`, ...faults.slice(twice.length)].join(', ')
}
