/** Encodes the values that gnostic's v2 and v3 messages share: scalars, and arbitrary values as YAML. */
import { type ProtoWriter, wire } from '../../base/protowire.js'
import { stringifyJson } from '../codec/exact-json.js'

export type ValueForm = 'string' | 'strings' | 'bool' | 'int' | 'double' | 'any' | 'anys'

export function nested(writer: ProtoWriter, field: number, write: () => void): void {
  writer.tag(field, wire.bytes)
  writer.message(write)
}

export function writeString(writer: ProtoWriter, field: number, value: string): void {
  writer.tag(field, wire.bytes)
  writer.string(value)
}

export function writeValue(writer: ProtoWriter, field: number, form: ValueForm, value: unknown): void {
  switch (form) {
    case 'string':
      return writeString(writer, field, String(value as string))
    case 'strings':
      for (const each of value as readonly string[]) writeString(writer, field, each)
      return
    case 'bool':
    case 'int':
      writer.tag(field, wire.varint)
      return writer.varint(Number(value))
    case 'double':
      writer.tag(field, wire.fixed64)
      return writer.double(Number(value))
    case 'any':
      // JSON is YAML.
      return nested(writer, field, () => writeString(writer, 2, `${stringifyJson(value)}\n`))
    case 'anys':
      for (const each of value as readonly unknown[]) writeValue(writer, field, 'any', each)
  }
}

/** Writes an "x-" vendor extension. */
export function writeExtension(writer: ProtoWriter, field: number, name: string, value: unknown): void {
  nested(writer, field, () => {
    writeString(writer, 1, name)
    writeValue(writer, 2, 'any', value)
  })
}
