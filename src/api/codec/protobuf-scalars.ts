/** How each scalar of the schema is read off the wire. */
import { messageOf } from '../../base/errors.js'
import { parseJsonBody } from './exact-json.js'
import { assertWireType, ProtoError, type ProtoReader, wire } from '../../base/protowire.js'
import { typeSchema, type Scalar } from '../schema/schema.js'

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
const embedded: ScalarCodec = {
  wireType: wire.bytes,
  read: (reader) => {
    const [raw] = fieldsOf(reader, wire.bytes)
    if (raw === undefined) return null
    try {
      return parseJsonBody(decoder.decode(raw as Uint8Array))
    } catch (error) {
      throw new ProtoError(`the embedded value is not valid JSON: ${messageOf(error)}`)
    }
  },
}

/** Seconds and nanoseconds since 1970; the zero time is an empty message. */
const time = (precise: boolean): ScalarCodec => ({
  wireType: wire.bytes,
  read(reader) {
    const [seconds, nanos = 0] = fieldsOf(reader, wire.varint, wire.varint) as (number | undefined)[]
    if (seconds === undefined) return null
    if (seconds < secondsMin || seconds > secondsMax || nanos < 0 || nanos >= 1e9)
      throw new ProtoError(`invalid timestamp (${seconds} s, ${nanos} ns): it must be a time in the years 0 to 9999`)
    const text = new Date(seconds * 1000).toISOString().slice(0, 19)
    return precise ? `${text}.${String(Math.floor(nanos / (nanosPerMs / 1000))).padStart(6, '0')}Z` : `${text}Z`
  },
})

const intOrString: ScalarCodec = {
  wireType: wire.bytes,
  read(reader) {
    const [type = 0, number = 0, text = new Uint8Array(0)] = fieldsOf(reader, wire.varint, wire.varint, wire.bytes) as [
      number?,
      number?,
      Uint8Array?,
    ]
    return type === 1 ? decoder.decode(text) : number
  },
}

const quantity: ScalarCodec = {
  wireType: wire.bytes,
  read: (reader) => decoder.decode((fieldsOf(reader, wire.bytes)[0] as Uint8Array | undefined) ?? new Uint8Array(0)) || '0',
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
  read: (reader) => btoa(Array.from(reader.bytes(), (byte) => String.fromCharCode(byte)).join('')),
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
    raw: embedded,
    json: embedded,
    fields: embedded,
    any: embedded,
    schemaOrArray: schemaOr(byId, 1, 2, 'schemas'),
    schemaOrBool: schemaOr(byId, 2, 1, 'bool'),
    schemaOrStrings: schemaOr(byId, 1, 2, 'strings'),
  }
}

/** Reads fields 1, 2, 3 and so on of a small message. `types` lists their wire types, which are varint or bytes. */
function fieldsOf(reader: ProtoReader, ...types: readonly number[]): unknown[] {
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
