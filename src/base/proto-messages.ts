/**
 * Compiles protobuf messages from tables of fields (name, number, type) to typed encoders and decoders. It follows proto3: a field with its
 * default value is not written, and an unknown field is skipped.
 */
import { assertWireType, ProtoReader, ProtoWriter, wire } from './protowire.js'

export interface Field<Out, In = Out> {
  readonly number: number
  /** The wire type that the field must have. A packed list has none: it accepts two, and `read` checks them. */
  readonly wireType?: number
  /** Returns a new default value. */
  initial(): Out
  write(writer: ProtoWriter, value: In): void
  /** `before` is the value read so far. Repeated fields and maps add to it. */
  read(reader: ProtoReader, before: Out, wireType: number): Out
}

export interface Message<Out, In = never> {
  encode(value: In): Uint8Array
  /** Throws ProtoError if the bytes are not a valid message. */
  decode(bytes: Uint8Array): Out
  write(writer: ProtoWriter, value: In): void
  read(reader: ProtoReader): Out
}

/** The type that `decode` returns. */
export type Decoded<M> = M extends Message<infer Out> ? Out : never
/** The type that `encode` accepts. Every field is optional. */
export type Encodable<M> = M extends Message<unknown, infer In> ? In : never

type AnyFields<F> = { readonly [K in keyof F]: Field<unknown, never> }
type DecodedFields<F> = { -readonly [K in keyof F]: F[K] extends { initial(): infer Out } ? Out : never }
type EncodableFields<F> = { readonly [K in keyof F]?: F[K] extends { write(writer: ProtoWriter, value: infer In): void } ? In : never }
type Loose = Record<string, unknown>

/** Decodes as etcd does: a missing field gets its default value, and a field with the wrong wire type is an error. */
export function message<F extends AnyFields<F>>(fields: F): Message<DecodedFields<F>, EncodableFields<F>> {
  return compile(fields, false) as Message<DecodedFields<F>, EncodableFields<F>>
}

/** Leaves a missing field out of the decoded value. Like protobuf-go, it skips a field with the wrong wire type. */
export function sparseMessage<F extends AnyFields<F>>(fields: F): Message<Partial<DecodedFields<F>>, EncodableFields<F>> {
  return compile(fields, true) as Message<Partial<DecodedFields<F>>, EncodableFields<F>>
}

/** Messages share a writer, because allocating and growing its buffer costs more than filling it. A large buffer is not kept. */
let spareWriter: ProtoWriter | undefined
const spareBytesMax = 64 * 2 ** 10

function compile(fields: object, isSparse: boolean): Message<unknown> {
  const known = Object.entries(fields) as [string, Field<unknown>][]
  const defaulted = isSparse ? [] : known
  const byNumber: ([string, Field<unknown>] | undefined)[] = []
  for (const entry of known) byNumber[entry[1].number] = entry
  const write = (writer: ProtoWriter, value: Loose) => {
    for (const [name, field] of known) {
      const part = value[name]
      if (part !== undefined) field.write(writer, part)
    }
  }
  const read = (reader: ProtoReader): Loose => {
    const value: Loose = {}
    for (const [name, field] of defaulted) value[name] = field.initial()
    while (!reader.done) {
      const { field: number, type } = reader.tag()
      const entry = byNumber[number]
      if (!entry || (isSparse && !accepts(entry[1], type))) reader.skip(type)
      else {
        assertWireType(number, type, entry[1].wireType ?? type)
        value[entry[0]] = entry[1].read(reader, value[entry[0]] ?? entry[1].initial(), type)
      }
    }
    return value
  }
  const encode = (value: Loose) => {
    // A writer is put back only after a complete message, so an error leaves no bytes behind for the next one.
    const writer = spareWriter ?? new ProtoWriter()
    spareWriter = undefined
    write(writer, value)
    if (writer.length <= spareBytesMax) spareWriter = writer
    return writer.take()
  }
  return { encode, write, read, decode: (bytes) => read(new ProtoReader(bytes)) }
}

function accepts({ wireType }: Field<unknown>, type: number): boolean {
  return wireType === undefined ? type === wire.varint || type === wire.bytes : type === wireType
}

/** An integer of up to 53 bits, such as a revision, a count or an enum. */
export function int(number: number): Field<number> {
  return {
    number,
    wireType: wire.varint,
    initial: () => 0,
    write(writer, value) {
      if (value === 0) return
      writer.tag(number, wire.varint)
      writer.varint(value)
    },
    read: (reader) => reader.varint(),
  }
}

export function bool(number: number): Field<boolean> {
  return {
    number,
    wireType: wire.varint,
    initial: () => false,
    write(writer, value) {
      if (!value) return
      writer.tag(number, wire.varint)
      writer.varint(1)
    },
    read: (reader) => reader.varint() !== 0,
  }
}

/** A 64-bit ID as a decimal string, because a JavaScript number would lose digits. '0' means unset. */
export function id64(number: number, signedness: 'int64' | 'uint64' = 'int64'): Field<string> {
  // Every response of etcd repeats the same IDs, and formatting a bigint is slow.
  let last = { bits: 0n, text: '0' }
  return {
    number,
    wireType: wire.varint,
    initial: () => '0',
    write(writer, value) {
      if (value === '0' || value === '') return
      writer.tag(number, wire.varint)
      writer.varint(BigInt(value))
    },
    read(reader) {
      const bits = reader.varint64()
      if (bits !== last.bits) last = { bits, text: String(signedness === 'int64' ? BigInt.asIntN(64, bits) : bits) }
      return last.text
    },
  }
}

const noBytes = new Uint8Array(0)

/** Decodes to a view into the message. Copy it before you keep it. */
export function bytes(number: number): Field<Uint8Array> {
  return {
    number,
    wireType: wire.bytes,
    initial: () => noBytes,
    write(writer, value) {
      if (value.length === 0) return
      writer.tag(number, wire.bytes)
      writer.bytes(value)
    },
    read: (reader) => reader.bytes(),
  }
}

export function string(number: number): Field<string> {
  return {
    number,
    wireType: wire.bytes,
    initial: () => '',
    write(writer, value) {
      if (value === '') return
      writer.tag(number, wire.bytes)
      writer.string(value)
    },
    read: (reader) => reader.string(),
  }
}

export function nested<Out, In>(number: number, of: Message<Out, In>): Field<Out | undefined, In | undefined> {
  return {
    number,
    wireType: wire.bytes,
    initial: () => undefined,
    write(writer, value) {
      if (value === undefined) return
      writer.tag(number, wire.bytes)
      writer.message(() => of.write(writer, value))
    },
    read: (reader) => of.read(reader.nested()),
  }
}

export function repeated<Out, In>(number: number, of: Message<Out, In>): Field<Out[], readonly In[]> {
  return {
    number,
    wireType: wire.bytes,
    initial: () => [],
    write(writer, values) {
      for (const value of values) {
        writer.tag(number, wire.bytes)
        writer.message(() => of.write(writer, value))
      }
    },
    read(reader, before) {
      before.push(of.read(reader.nested()))
      return before
    },
  }
}

/** A recursive oneof member, such as a nested transaction. It stays undecoded and is written even when empty. */
export function lazily(number: number): Field<Uint8Array | undefined> {
  return {
    number,
    wireType: wire.bytes,
    initial: () => undefined,
    write(writer, value) {
      if (value === undefined) return
      writer.tag(number, wire.bytes)
      writer.bytes(value)
    },
    read: (reader) => reader.bytes(),
  }
}

/** A packed list of integers or enum values. */
export function packedInts(number: number): Field<number[], readonly number[]> {
  return {
    number,
    initial: () => [],
    write(writer, values) {
      if (values.length === 0) return
      writer.tag(number, wire.bytes)
      writer.message(() => {
        for (const value of values) writer.varint(value)
      })
    },
    read(reader, before, wireType) {
      // A sender may also write the numbers one by one.
      if (wireType === wire.varint) {
        before.push(reader.varint())
        return before
      }
      assertWireType(number, wireType, wire.bytes)
      const inner = reader.nested()
      while (!inner.done) before.push(inner.varint())
      return before
    },
  }
}

export function repeatedBytes(number: number): Field<Uint8Array[], readonly Uint8Array[]> {
  return {
    number,
    wireType: wire.bytes,
    initial: () => [],
    write(writer, values) {
      for (const value of values) {
        writer.tag(number, wire.bytes)
        writer.bytes(value)
      }
    },
    read(reader, before) {
      before.push(reader.bytes())
      return before
    },
  }
}

export function repeatedStrings(number: number): Field<string[], readonly string[]> {
  return {
    number,
    wireType: wire.bytes,
    initial: () => [],
    write(writer, values) {
      for (const value of values) {
        writer.tag(number, wire.bytes)
        writer.string(value)
      }
    },
    read(reader, before) {
      before.push(reader.string())
      return before
    },
  }
}

export function stringMap(number: number): Field<Record<string, string>, Readonly<Record<string, string>>> {
  return map(number, string(2), () => '')
}

export function messageMap<Out, In>(number: number, of: Message<Out, In>): Field<Record<string, Out>, Readonly<Record<string, In>>> {
  return map(number, nested(2, of), () => of.decode(noBytes))
}

/** On the wire, a map is a list of messages with the key in field 1 and the value in field 2. */
function map<Out, In>(
  number: number,
  valueField: Field<unknown, never>,
  missing: () => Out,
): Field<Record<string, Out>, Readonly<Record<string, In>>> {
  const entry = compile({ key: string(1), value: valueField }, true) as Message<{ key?: string; value?: Out }, { key: string; value: In }>
  return {
    number,
    wireType: wire.bytes,
    initial: () => ({}),
    write(writer, values) {
      for (const [key, value] of Object.entries(values)) {
        writer.tag(number, wire.bytes)
        writer.message(() => entry.write(writer, { key, value }))
      }
    },
    read(reader, before) {
      const { key = '', value = missing() } = entry.read(reader.nested())
      // An assignment to "__proto__" would replace the map's prototype.
      return Object.defineProperty(before, key, { value, enumerable: true, writable: true, configurable: true })
    },
  }
}
