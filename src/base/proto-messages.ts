/**
 * Messages of protobuf services as tables: "name=number", then ":type" (string when left out; bool, int, bytes, map of strings, or another
 * message) and "[]" for repeated ones, "{}" for a map of messages by text. The wire format skips fields that a table does not name.
 */
import { ProtoReader, ProtoWriter, wire } from './protowire.js'

export type Message = Readonly<Record<string, unknown>>

interface Field {
  readonly name: string
  readonly number: number
  readonly type: string
  readonly many: 'list' | 'map' | undefined
}

interface Table {
  readonly fields: readonly Field[]
  readonly byNumber: ReadonlyMap<number, Field>
}

export interface ProtoMessages<Name extends string> {
  encode(name: Name, message: object): Uint8Array
  /** The message with every field that has a value other than its type's zero. */
  decode(name: Name, bytes: Uint8Array): Message
}

export function protoMessages<Name extends string>(tables: Readonly<Record<Name, string>>): ProtoMessages<Name> {
  const codec = new Codec(tables)
  return {
    encode(name, message) {
      const writer = new ProtoWriter()
      codec.write(writer, name, message as Message)
      return writer.finish()
    },
    decode: (name, bytes) => codec.read(new ProtoReader(bytes), name),
  }
}

const wireTypeOf = (type: string): number => (type === 'int' || type === 'bool' ? wire.varint : wire.bytes)

/** Whether a field may have this wire type. Map entries and packed lists of numbers are length-delimited. */
function fits({ type, many }: Field, wireType: number): boolean {
  if (many === 'map') return wireType === wire.bytes
  return wireType === wireTypeOf(type) || (many === 'list' && type === 'int' && wireType === wire.bytes)
}

class Codec {
  readonly #tables: Readonly<Record<string, string>>
  readonly #compiled = new Map<string, Table>()

  constructor(tables: Readonly<Record<string, string>>) {
    this.#tables = tables
  }

  #tableOf(name: string): Table {
    let table = this.#compiled.get(name)
    if (table) return table
    const text = this.#tables[name]
    if (text === undefined) throw new Error(`no message ${name}`)
    const fields = text
      .split(' ')
      .filter(Boolean)
      .map((entry): Field => {
        const [, field = '', number, type = 'string', many] = /^(\w+)=(\d+)(?::(\w+))?(\[\]|\{\})?$/.exec(entry) ?? []
        // A map of strings has a short name.
        if (type === 'map') return { name: field, number: Number(number), type: 'string', many: 'map' }
        return { name: field, number: Number(number), type, many: many === undefined ? undefined : many === '[]' ? 'list' : 'map' }
      })
    table = { fields, byNumber: new Map(fields.map((field) => [field.number, field])) }
    this.#compiled.set(name, table)
    return table
  }

  write(writer: ProtoWriter, name: string, message: Message): void {
    for (const field of this.#tableOf(name).fields) {
      const value = message[field.name]
      if (value === undefined) continue
      if (field.many === 'map') this.#writeMap(writer, field, value as Message)
      else if (field.many) for (const each of value as readonly unknown[]) this.#writeValue(writer, field.number, field.type, each)
      else if (value !== '' && value !== 0 && value !== false) this.#writeValue(writer, field.number, field.type, value)
    }
  }

  #writeMap(writer: ProtoWriter, { number, type }: Field, entries: Message): void {
    for (const [key, value] of Object.entries(entries)) {
      writer.tag(number, wire.bytes)
      writer.message(() => {
        writer.tag(1, wire.bytes)
        writer.string(key)
        this.#writeValue(writer, 2, type, value)
      })
    }
  }

  #writeValue(writer: ProtoWriter, number: number, type: string, value: unknown): void {
    if (type === 'bool' || type === 'int') {
      writer.tag(number, wire.varint)
      return writer.varint(Number(value))
    }
    writer.tag(number, wire.bytes)
    if (type === 'string') writer.string(String(value))
    else if (type === 'bytes') writer.bytes(value as Uint8Array)
    else writer.message(() => this.write(writer, type, value as Message))
  }

  read(reader: ProtoReader, name: string): Message {
    const { byNumber } = this.#tableOf(name)
    const message: Record<string, unknown> = {}
    while (!reader.done) {
      const { field: number, type } = reader.tag()
      const field = byNumber.get(number)
      // Like protobuf-go, treat a field with the wrong wire type as an unknown field.
      if (!field || !fits(field, type)) reader.skip(type)
      else if (field.many === 'map') this.#readEntry(reader.nested(), field.type, (message[field.name] ??= {}) as Record<string, unknown>)
      else if (!field.many) message[field.name] = this.#readValue(reader, field.type)
      else {
        const list = (message[field.name] ??= []) as unknown[]
        // Numbers of a list come packed, or one by one.
        if (field.type === 'int' && type === wire.bytes) {
          const packed = reader.nested()
          while (!packed.done) list.push(packed.varint())
        } else list.push(this.#readValue(reader, field.type))
      }
    }
    return message
  }

  #readEntry(reader: ProtoReader, type: string, into: Record<string, unknown>): void {
    let key = ''
    // What is left out has its type's zero.
    let value: unknown = type === 'string' ? '' : {}
    while (!reader.done) {
      const { field, type: kind } = reader.tag()
      if (field === 1 && kind === wire.bytes) key = reader.string()
      else if (field === 2 && kind === wireTypeOf(type)) value = this.#readValue(reader, type)
      else reader.skip(kind)
    }
    // An assignment to "__proto__" would replace the map's prototype.
    Object.defineProperty(into, key, { value, enumerable: true, writable: true, configurable: true })
  }

  #readValue(reader: ProtoReader, type: string): unknown {
    if (type === 'int') return reader.varint()
    if (type === 'bool') return reader.varint() !== 0
    if (type === 'string') return reader.string()
    if (type === 'bytes') return reader.bytes().slice()
    return this.read(reader.nested(), type)
  }
}
