/** Parses a request body and decodes it into an object of the resource's kind. */
import { parseJsonBody } from '../../api/codec/exact-json.js'
import { readYaml } from '../../api/codec/yaml/read-yaml.js'
import { duplicateKeys, strictViolations } from '../../api/codec/duplicate-keys.js'
import { jsonSyntaxError, jsonTypeOf } from '../../api/codec/json-syntax-error.js'
import { DecodeError, unknownMax } from '../../api/codec/decode.js'
import { assertNoFloatsForInts } from '../../api/codec/float-for-int.js'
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
  /** Receives a message for each duplicate field. The last value wins. */
  readonly twice?: string[]
  /** The expected kind, for error messages. */
  readonly kind: string
}

/** Throws BadRequest for a malformed body, and UnsupportedMediaType for an unknown content type. */
export function parseBody(bytes: Uint8Array, contentType: string | undefined, { twice, kind }: Reading): JsonValue {
  const type = mediaTypeOf(contentType)
  const unrecognizedBody = (why: string) =>
    badRequest(`the object provided is unrecognized (must be of type ${kind}): ${why} (${beginningOf(bytes)})`)
  if (type === protobufType) {
    try {
      return decodeProtobuf(bytes)
    } catch (error) {
      throw unrecognizedBody(messageOf(error))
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
    throw unrecognizedBody('the request body is not valid UTF-8')
  }
  let value: JsonValue
  try {
    value = isYaml ? readYaml(text, twice ?? []) : parseJsonBody(text)
  } catch (error) {
    throw unrecognizedBody(
      isYaml ? messageOf(error) : `couldn't get version/kind; json parse error: ${jsonSyntaxError(text) ?? messageOf(error)}`,
    )
  }
  if (twice && !isYaml) {
    noteDuplicates(text, value, twice)
    if (twice.length > 0) textsOf.set(twice, text)
  }
  return value
}

const parameter = /^\s*[!#$%&'*+.^`|~\w-]+\s*=\s*(?:"(?:[^"\\]|\\.)*"|[!#$%&'*+.^`|~\w-]+)\s*$/

/** Returns the lowercase media type, or an empty string if its parameters are malformed (RFC 9110). The default is JSON. */
export function mediaTypeOf(contentType: string | undefined): string {
  if (!contentType) return 'application/json'
  if (contentType === 'application/json' || contentType === protobufType) return contentType
  const [type = '', ...parameters] = contentType.split(';')
  const isWellFormed = parameters.every((text, i) => parameter.test(text) || (text.trim() === '' && i === parameters.length - 1))
  return isWellFormed ? type.trim().toLowerCase() : ''
}

/** Maps a list of duplicate-field messages to the JSON text that produced it. */
const textsOf = new WeakMap<readonly string[], string>()

/** Returns the start of a body for an error message, as text if it begins with "{" and otherwise as hex. */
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

/** Parses ?fieldValidation=, which defaults to Warn (KEP-2885). */
export function fieldValidationOf(query: URLSearchParams, verb: string): FieldValidation {
  const value = query.get('fieldValidation') ?? ''
  if (value === '') return 'Warn'
  if (value === 'Ignore' || value === 'Warn' || value === 'Strict') return value
  const detail = 'supported values: "", "Ignore", "Strict", "Warn"'
  throw invalidQuery(optionsKind(verb), { path: 'fieldValidation', reason: 'FieldValueNotSupported', value, detail })
}

/** A body cannot be decoded as its kind, because a field has the wrong type or, in strict mode, is unknown. */
export class UndecodableError extends StatusError {
  /** `why` ends the error message. */
  constructor(
    { version, kind }: GroupVersionKind,
    readonly why: string,
    given = kind,
    /** The variant of `why` for the result of a strategic merge patch. */
    readonly whyOfPatched = why,
  ) {
    super(badRequest(`${given} in version "${version}" cannot be handled as a ${kind}: ${why}`).status)
  }
}

/** A kind and its codec. The kind does not have to be a served resource. */
export interface Decodable {
  readonly info: GroupVersionKind
  readonly codec: Pick<ServedResource['codec'], 'decode' | 'applyDefaults'>
}

/** Decodes and defaults a parsed body. `twice` holds the duplicate-field messages from parsing. */
export function decodeObject(
  served: Decodable,
  value: JsonValue,
  validation: FieldValidation,
  warn: (message: string) => void,
  twice: readonly string[] = [],
): UnknownObject {
  const { info, codec } = served
  const wanted = apiVersionOf(info)
  // In Go, decoding null leaves every field unset.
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
    if (schema) assertNoFloatsForInts(schema, value)
    object = codec.decode(
      kind && apiVersion ? value : { ...value, kind: info.kind, apiVersion: wanted },
      validation === 'Ignore' ? undefined : (path) => unknown.length < unknownMax && unknown.push(path),
    )
  } catch (error) {
    throw error instanceof DecodeError ? new UndecodableError(info, error.message, info.kind, error.whenConverted) : error
  }
  if (unknown.length > 0 || (twice.length > 0 && validation !== 'Ignore')) {
    const text = schema && textsOf.get(twice)
    const errors = text ? errorsInOrder(text, unknown) : [...twice, ...unknown.map(unknownField)]
    if (validation === 'Strict') throw new UndecodableError(info, `strict decoding error: ${strictText(twice, errors)}`)
    for (const error of errors) warn(error)
  }
  codec.applyDefaults(object)
  return object
}

const unknownField = (path: string) => `unknown field "${path}"`

/** Lists unknown and duplicate fields in document order, as upstream's single-pass decoder does for built-in kinds. */
const errorsInOrder = (text: string, unknown: readonly string[]) =>
  strictViolations(text, new Set(unknown)).map(({ path, isUnknown }) => (isUnknown ? unknownField(path) : duplicateField(path)))

/** Joins strict decoding errors. YAML's duplicate-key errors form one multiline entry. */
function strictText(twice: readonly string[], errors: readonly string[]): string {
  const isYaml = twice[0]?.startsWith('line ')
  if (!isYaml) return errors.join(', ')
  return [`yaml: unmarshal errors:\n  ${twice.join('\n  ')}`, ...errors.slice(twice.length)].join(', ')
}
