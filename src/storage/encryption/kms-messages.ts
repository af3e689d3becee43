/** Encodes the KMS v2 messages and the stored EncryptedObject. Their fields are bytes and strings, with one map of annotations. */
import { ProtoReader, ProtoWriter, wire } from '../../base/protowire.js'

export type Annotations = readonly (readonly [string, Uint8Array])[]

/** A seed or key that the plugin has encrypted. */
export interface EncryptedSeed {
  readonly keyId: string
  readonly ciphertext: Uint8Array
  readonly annotations: Annotations
  /** False if the plugin encrypted the data encryption key itself, as in Kubernetes 1.27 and earlier. */
  readonly isSeed: boolean
}

type Fields = Readonly<Record<number, Uint8Array | string>>

export function writeFields(fields: Fields, map?: { readonly field: number; readonly entries: Annotations }): Uint8Array {
  const writer = new ProtoWriter()
  for (const [field, value] of Object.entries(fields)) {
    if (value.length === 0) continue
    writer.tag(Number(field), wire.bytes)
    if (typeof value === 'string') writer.string(value)
    else writer.bytes(value)
  }
  for (const [key, value] of map?.entries ?? []) {
    writer.tag(map?.field ?? 0, wire.bytes)
    writer.message(() => {
      writer.tag(1, wire.bytes)
      writer.string(key)
      writer.tag(2, wire.bytes)
      writer.bytes(value)
    })
  }
  return writer.finish()
}

interface ReadFields {
  readonly values: ReadonlyMap<number, Uint8Array>
  readonly numbers: ReadonlyMap<number, number>
  readonly annotations: Annotations
}

/** `mapField` is the field number of the annotations. */
export function readFields(bytes: Uint8Array, mapField = 0): ReadFields {
  const reader = new ProtoReader(bytes)
  const values = new Map<number, Uint8Array>()
  const numbers = new Map<number, number>()
  const annotations: [string, Uint8Array][] = []
  while (!reader.done) {
    const { field, type } = reader.tag()
    if (type === wire.varint) numbers.set(field, reader.varint())
    else if (type !== wire.bytes) reader.skip(type)
    else if (field !== mapField) values.set(field, reader.bytes())
    else {
      const entry = readFields(reader.bytes()).values
      annotations.push([new TextDecoder().decode(entry.get(1)), entry.get(2) ?? new Uint8Array()])
    }
  }
  return { values, numbers, annotations }
}

const seedType = 1

export function writeEncryptedObject({ keyId, ciphertext, annotations, isSeed }: EncryptedSeed, data: Uint8Array): Uint8Array {
  const body = writeFields({ 1: data, 2: keyId, 3: ciphertext }, { field: 4, entries: annotations })
  // Append field 5, encryptedDEKSourceType, as a varint.
  return isSeed ? Buffer.concat([body, Uint8Array.of(5 * 8, seedType)]) : body
}

/** Throws if the bytes are not a valid EncryptedObject. */
export function readEncryptedObject(bytes: Uint8Array): { readonly seed: EncryptedSeed; readonly data: Uint8Array } {
  const { values, numbers, annotations } = readFields(bytes, 4)
  const [data, ciphertext] = [values.get(1), values.get(3)]
  const keyId = new TextDecoder().decode(values.get(2))
  const type = numbers.get(5) ?? 0
  if (!data || !ciphertext || keyId === '') throw new Error('the stored data is not a valid KMS v2 encrypted object')
  if (type !== 0 && type !== seedType) throw new Error(`unknown encryptedDEKSourceType ${type}`)
  return { seed: { keyId, ciphertext, annotations, isSeed: type === seedType }, data }
}
