/**
 * Kubernetes' protobuf encoding, which wraps each object in an envelope that names its kind. Decoders are compiled once from the schema.
 * The encoder works directly on an object's JSON.
 */
import { assertWireType, ProtoError, ProtoReader, ProtoWriter, wire } from '../../base/protowire.js'
import { apiVersionOf, type JsonObject, type JsonValue, parseApiVersion, type UnknownObject } from '../object.js'
import { setMember } from '../patch/json.js'
import { type Field, kindSchema, type Scalar, type Schema, type StructSchema } from '../schema/schema.js'
import { stringifyJson } from './exact-json.js'
import { keptBytesMax, writeMessage } from './json-to-protobuf/messages.js'
import { depthMax, isTooDeep } from './nesting.js'
import { fieldsByTag } from './protobuf-fields.js'
import { type MessageCodec, type ScalarCodec, scalarCodecs } from './protobuf-scalars.js'

export const protobufType = 'application/vnd.kubernetes.protobuf'

/** "k8s" and a zero byte come before every object. */
const magic = Uint8Array.of(0x6b, 0x38, 0x73, 0)

const codecs = new WeakMap<StructSchema, MessageCodec>()
const scalars = scalarCodecs((schema) => messageCodec(schema))

/** Decodes an envelope. Throws ProtoError if it is malformed or its kind is unknown. */
export function decodeProtobuf(bytes: Uint8Array): JsonValue {
  for (let i = 0; i < magic.length; i++)
    if (bytes[i] !== magic[i]) throw new ProtoError('provided data does not appear to be a protobuf message, expected prefix "k8s\\0"')
  const reader = new ProtoReader(bytes.subarray(magic.length))
  let raw: ProtoReader | undefined
  const type = { apiVersion: '', kind: '' }
  while (!reader.done) {
    const { field, type: wireType } = reader.tag()
    if (field <= 2) assertWireType(field, wireType, wire.bytes)
    if (field === 1) readTypeMeta(reader.nested(), type)
    else if (field === 2) raw = reader.nested()
    else reader.skip(wireType)
  }
  const schema = kindSchema({ ...parseApiVersion(type.apiVersion), kind: type.kind })
  if (!schema) throw new ProtoError(`no kind ${JSON.stringify(type.kind)} is registered for version ${JSON.stringify(type.apiVersion)}`)
  const value: Record<string, unknown> = { kind: type.kind, apiVersion: type.apiVersion }
  if (raw) messageCodec(schema).read(raw, value)
  if (isTooDeep(value)) throw new ProtoError(`proto: exceeded max depth of ${depthMax}`)
  return value as JsonValue
}

function readTypeMeta(reader: ProtoReader, type: { apiVersion: string; kind: string }): void {
  while (!reader.done) {
    const { field, type: wireType } = reader.tag()
    if (field <= 2) assertWireType(field, wireType, wire.bytes)
    if (field === 1) type.apiVersion = reader.string()
    else if (field === 2) type.kind = reader.string()
    else reader.skip(wireType)
  }
}

type TypeMeta = Pick<UnknownObject, 'kind' | 'apiVersion'>
type Typed = TypeMeta & Readonly<Record<string, unknown>>

/** Encodes an object in an envelope. Custom resources have no protobuf form. */
export function encodeProtobuf(schema: StructSchema, object: Typed): Uint8Array {
  return jsonToProtobuf(schema, object, jsonOf(object))
}

/** Buffer encodes a string faster than TextEncoder does. */
function jsonOf(object: object): Uint8Array {
  return Buffer.from(stringifyJson(object))
}

/** Like `encodeProtobuf`, for an object that is already serialized as JSON. */
export function jsonToProtobuf(schema: StructSchema, type: TypeMeta, json: Uint8Array): Uint8Array {
  const writer = writerFor(json)
  beginEnvelope(writer, type)
  writeMessage(writer, schema, json)
  endEnvelope(writer)
  return writer.take()
}

/** Encodes an object without an envelope, as the Marshal method of its Go type does. */
export function encodeBareProtobuf(schema: StructSchema, object: object): Uint8Array {
  const json = jsonOf(object)
  const writer = writerFor(json)
  writeMessage(writer, schema, json)
  return new ProtoReader(writer.take()).bytes()
}

/** Returns a function that encodes one item's JSON for use with `listFrame`. `schema` is the schema of the list. */
export function listItemEncoder(schema: StructSchema): (json: Uint8Array) => Uint8Array {
  const items = schema.byName.get('items')
  if (items?.schema.kind !== 'list' || items.schema.element.kind !== 'struct')
    throw new Error(`assertion failed: ${schema.id} has no items`)
  const { element } = items.schema
  return (json) => {
    const writer = writerFor(json)
    writer.tag(items.tag[0] as number, wire.bytes)
    writeMessage(writer, element, json)
    return writer.take()
  }
}

/** Returns the bytes before and after a list's items, which are its last field. `itemBytes` is their total length. */
export function listFrame(schema: StructSchema, list: Typed, itemBytes: number): { head: Uint8Array; tail: Uint8Array } {
  const metadata = encodeBareProtobuf(schema, list)
  const { head, tail } = envelopeFrame(list)
  const writer = new ProtoWriter()
  writer.raw(head)
  writer.varint(metadata.length + itemBytes)
  writer.raw(metadata)
  return { head: writer.finish(), tail }
}

/** Returns the bytes of an envelope before its object's length prefix, and after the object. */
export function envelopeFrame(type: TypeMeta): { head: Uint8Array; tail: Uint8Array } {
  const writer = new ProtoWriter()
  beginEnvelope(writer, type)
  const head = writer.take()
  endEnvelope(writer)
  return { head, tail: writer.take() }
}

const sharedWriter = new ProtoWriter()

/** Returns an empty writer. Allocating and growing a buffer costs as much as transcoding a small object, so such objects share one. */
function writerFor(json: Uint8Array): ProtoWriter {
  if (json.length > keptBytesMax) return new ProtoWriter()
  // A call that threw has left its bytes.
  if (sharedWriter.length > 0) sharedWriter.take()
  return sharedWriter
}

/** Writes the envelope up to the object's length prefix. */
function beginEnvelope(writer: ProtoWriter, { kind, apiVersion }: TypeMeta): void {
  writer.raw(magic)
  writer.tag(1, wire.bytes)
  writer.message(() => {
    writer.tag(1, wire.bytes)
    writer.string(apiVersion ?? apiVersionOf({ group: '', version: '' }))
    writer.tag(2, wire.bytes)
    writer.string(kind ?? '')
  })
  writer.tag(2, wire.bytes)
}

/** Writes an empty content encoding and content type, which select the defaults. */
function endEnvelope(writer: ProtoWriter): void {
  for (const field of [3, 4]) {
    writer.tag(field, wire.bytes)
    writer.string('')
  }
}

function messageCodec(schema: StructSchema): MessageCodec {
  let codec = codecs.get(schema)
  if (!codec) codecs.set(schema, (codec = compile(schema.fields, 0)))
  return codec
}

interface Part {
  readonly wireType: number
  read(reader: ProtoReader, into: Record<string, unknown>): void
}

/** `depth` is the number of tag path elements already consumed. */
function compile(fields: readonly Field[], depth: number): MessageCodec {
  // Compiling on first use supports recursive types.
  let parts: readonly (Part | undefined)[] | undefined
  const codec: MessageCodec = {
    read(reader, into) {
      parts ??= partsByTag(fields, depth)
      while (!reader.done) {
        const { field, type } = reader.tag()
        const part = parts[field]
        if (part) {
          assertWireType(field, type, part.wireType)
          part.read(reader, into)
        } else reader.skip(type)
      }
    },
    readNext(reader) {
      const into: Record<string, unknown> = {}
      codec.read(reader.nested(), into)
      return into
    },
  }
  return codec
}

function partsByTag(fields: readonly Field[], depth: number): (Part | undefined)[] {
  const parts: (Part | undefined)[] = []
  for (const { tag, field, inlined } of fieldsByTag(fields, depth))
    parts[tag] = field ? partOf(field) : inlinedPart(compile(inlined, depth + 1))
  return parts
}

const inlinedPart = (codec: MessageCodec): Part => ({
  wireType: wire.bytes,
  read: (reader, into) => codec.read(reader.nested(), into),
})

/** Go writes these values in protobuf but omits them from JSON. They are about half of an object's fields. */
const emptyScalars: Readonly<Partial<Record<Scalar, unknown>>> = { string: '', int32: 0, int64: 0, bool: false }

function partOf(field: Field): Part {
  const { name, schema, omitEmpty } = field
  if (schema.kind === 'list') return listPart(name, elementCodec(schema.element))
  if (schema.kind === 'map') return mapPart(name, elementCodec(schema.element))
  if (schema.kind === 'struct') return structPart(name, messageCodec(schema))
  const codec = elementCodec(schema)
  const omitted = omitEmpty && !field.pointer ? emptyScalars[schema.scalar] : undefined
  return {
    wireType: codec.wireType,
    read(reader, into) {
      const member = codec.read(reader)
      // The last occurrence of a field wins, even if it is empty.
      if (member === omitted && into[name] === undefined) return
      // A zero time is an empty message, which decodes to null.
      if (member !== null || !omitEmpty) into[name] = member
    },
  }
}

/** Protobuf merges the occurrences of a message field. */
const structPart = (name: string, codec: MessageCodec): Part => ({
  wireType: wire.bytes,
  read: (reader, into) => codec.read(reader.nested(), (into[name] ??= {}) as Record<string, unknown>),
})

const listPart = (name: string, codec: ScalarCodec): Part => ({
  wireType: codec.wireType,
  read(reader, into) {
    const list = (into[name] ??= []) as unknown[]
    list.push(codec.read(reader))
  },
})

/** Reads as the zero value of any wire type. */
const zeroValue = new Uint8Array(8)

/** A map is a list of entries { key: 1, value: 2 }. */
const mapPart = (name: string, codec: ScalarCodec): Part => ({
  wireType: wire.bytes,
  read(reader, into) {
    const map = (into[name] ??= {}) as JsonObject
    const entry = reader.nested()
    let key = ''
    let value: unknown
    while (!entry.done) {
      const { field, type } = entry.tag()
      if (field === 1 || field === 2) assertWireType(field, type, field === 1 ? wire.bytes : codec.wireType)
      if (field === 1) key = entry.string()
      else if (field === 2) value = codec.read(entry)
      else entry.skip(type)
    }
    // Some encoders omit a zero value.
    if (value === undefined) value = codec.read(new ProtoReader(zeroValue))
    setMember(map, key, value as JsonValue)
  },
})

function elementCodec(schema: Schema): ScalarCodec {
  if (schema.kind === 'scalar') return scalars[schema.scalar]
  if (schema.kind !== 'struct') throw new Error('assertion failed: a list of lists cannot be encoded as protobuf')
  const codec = messageCodec(schema)
  return { wireType: wire.bytes, read: codec.readNext }
}
