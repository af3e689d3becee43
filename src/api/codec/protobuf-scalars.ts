/** How each scalar of the schema is read off the wire. */
import { assertWireType, ProtoError, type ProtoReader, wire } from '../../base/protowire.js'
import { typeSchema, type Scalar } from '../schema/schema.js'
import { toBase64 } from './base64.js'
import { parseEmbedded, parseFieldSet } from './embedded-json.js'
import { utcText } from './utc-text.js'

export interface MessageCodec {
  /** Reads the fields into `into`. */
  read(reader: ProtoReader, into: Record<string, unknown>): void
  /** Reads the next length-prefixed message. */
  readNext(reader: ProtoReader): Record<string, unknown>
}

export interface ScalarCodec {
  readonly wireType: number
  read(reader: ProtoReader): unknown
}

const decoder = new TextDecoder()
const nanosPerMs = 1_000_000
const oneBytes = [wire.bytes]
const twoVarints = [wire.varint, wire.varint]
const twoVarintsAndBytes = [wire.varint, wire.varint, wire.bytes]
const secondsMin = Date.parse('0000-01-01T00:00:00Z') / 1000
const secondsMax = Date.parse('9999-12-31T23:59:59Z') / 1000

const string: ScalarCodec = {
  wireType: wire.bytes,
  read: (reader) => reader.string(),
}
const integer: ScalarCodec = {
  wireType: wire.varint,
  read: (reader) => reader.varint(),
}
const long: ScalarCodec = {
  wireType: wire.varint,
  read: (reader) => reader.int64(),
}
const boolean: ScalarCodec = {
  wireType: wire.varint,
  read: (reader) => reader.varint() !== 0,
}
const double: ScalarCodec = {
  wireType: wire.fixed64,
  read(reader) {
    const value = reader.double()
    if (!Number.isFinite(value)) throw new ProtoError(`the number ${value} cannot be represented in JSON`)
    return value
  },
}

/** JSON text in a message of one bytes field (RawExtension, JSON, FieldsV1). */
const embedded = (parse: (bytes: Uint8Array) => unknown): ScalarCodec => ({
  wireType: wire.bytes,
  read(reader) {
    const raw = fieldsOf(reader, oneBytes)[0] as Uint8Array | undefined
    return raw === undefined ? null : parse(raw)
  },
})

/** Seconds and nanoseconds since 1970; the zero time is an empty message. */
const time = (precise: boolean): ScalarCodec => ({
  wireType: wire.bytes,
  read(reader) {
    const [seconds, nanos = 0] = fieldsOf(reader, twoVarints) as (number | undefined)[]
    if (seconds === undefined) return null
    if (seconds < secondsMin || seconds > secondsMax || nanos < 0 || nanos >= 1e9)
      throw new ProtoError(`invalid timestamp (${seconds} s, ${nanos} ns): it must be a time in the years 0 to 9999`)
    const text = utcText(seconds)
    return precise ? `${text}.${String(Math.floor(nanos / (nanosPerMs / 1000))).padStart(6, '0')}Z` : `${text}Z`
  },
})

const intOrString: ScalarCodec = {
  wireType: wire.bytes,
  read(reader) {
    const [type = 0, number = 0, text] = fieldsOf(reader, twoVarintsAndBytes) as [number?, number?, Uint8Array?]
    return type === 1 ? decoder.decode(text) : number
  },
}

const quantity: ScalarCodec = {
  wireType: wire.bytes,
  read: (reader) => decoder.decode(fieldsOf(reader, oneBytes)[0] as Uint8Array | undefined) || '0',
}

const items: ScalarCodec = {
  wireType: wire.bytes,
  read(reader) {
    const list: string[] = []
    const inner = reader.nested()
    while (!inner.done) {
      const { field, type } = inner.tag()
      if (field === 1 && type === wire.bytes) list.push(inner.string())
      else inner.skip(type)
    }
    return list
  },
}

const bytes: ScalarCodec = {
  wireType: wire.bytes,
  read: (reader) => toBase64(reader.bytes()),
}

/** A union of a schema, in `schemaField`, and another type, in `otherField`. */
function schemaOr(
  codec: (id: string) => MessageCodec,
  schemaField: number,
  otherField: number,
  other: 'bool' | 'schemas' | 'strings',
): ScalarCodec {
  const props = () => codec('io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps')
  return {
    wireType: wire.bytes,
    read(reader) {
      let schema: unknown
      let flag = false
      const list: unknown[] = []
      const inner = reader.nested()
      while (!inner.done) {
        const { field, type } = inner.tag()
        assertWireType(field, type, other === 'bool' && field === otherField ? wire.varint : wire.bytes)
        if (field === schemaField) schema = props().readNext(inner)
        else if (other === 'bool') flag = inner.varint() !== 0
        else list.push(other === 'strings' ? inner.string() : props().readNext(inner))
      }
      return schema ?? (other === 'bool' ? flag : list)
    },
  }
}

export function scalarCodecs(codec: (schema: ReturnType<typeof typeSchema>) => MessageCodec): Readonly<Record<Scalar, ScalarCodec>> {
  const byId = (id: string) => codec(typeSchema(id))
  const json = embedded(parseEmbedded)
  return {
    string,
    int32: integer,
    int64: long,
    bool: boolean,
    float64: double,
    bytes,
    quantity,
    intOrString,
    items,
    time: time(false),
    microTime: time(true),
    raw: json,
    json,
    fields: embedded(parseFieldSet),
    any: json,
    schemaOrArray: schemaOr(byId, 1, 2, 'schemas'),
    schemaOrBool: schemaOr(byId, 2, 1, 'bool'),
    schemaOrStrings: schemaOr(byId, 1, 2, 'strings'),
  }
}

/** Reads fields 1, 2, 3 and so on of a small message. `types` lists their wire types, which are varint or bytes. */
function fieldsOf(reader: ProtoReader, types: readonly number[]): unknown[] {
  const values: unknown[] = []
  const inner = reader.nested()
  while (!inner.done) {
    const { field, type } = inner.tag()
    const wanted = types[field - 1]
    if (wanted === undefined) inner.skip(type)
    else {
      assertWireType(field, type, wanted)
      values[field - 1] = wanted === wire.varint ? inner.varint() : inner.bytes()
    }
  }
  return values
}
