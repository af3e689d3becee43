import { describe, expect, it } from 'vitest'
import { parseJson } from '../../api/codec/exact-json.js'
import { readYaml } from '../../api/codec/yaml/read-yaml.js'
import { decodeProtobuf, encodeProtobuf } from '../../api/codec/protobuf.js'
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import { parseApiVersion, type UnknownObject } from '../../api/object.js'
import { kindCodec } from '../../api/scheme.js'
import { encodedObjects } from '../../api/testdata/encodings.js'

const read = (text: string) => readYaml(text, [])

/** Sorts keys, because their order is not significant in JSON. */
const inOrder = (_: string, value: unknown) =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)))
    : value

describe('one object in JSON, YAML and protobuf as the real API server writes it', () => {
  it.each(encodedObjects)('%s converts between all formats byte for byte', (_, { json, yaml, protobuf }) => {
    const fromJson = parseJson(json) as Readonly<UnknownObject> & Readonly<Record<string, unknown>>
    expect(JSON.stringify(fromJson, null, 2)).toBe(json.trim())
    const canonical = JSON.stringify(fromJson, inOrder)
    const fromYaml = read(yaml) as unknown as typeof fromJson
    expect(JSON.stringify(fromYaml, inOrder)).toBe(canonical)
    expect(writeYaml(fromJson, { sortKeys: true })).toBe(yaml)
    const codec = kindCodec({ ...parseApiVersion(fromJson.apiVersion ?? ''), kind: fromJson.kind ?? '' })
    // Skip protobuf for versions that are no longer served and for fixtures from older releases.
    if (!codec || !protobuf) return
    expect(JSON.stringify(codec.decode(decodeProtobuf(protobuf)), inOrder)).toBe(canonical)
    for (const object of [fromJson, fromYaml]) expect(protobuf.equals(encodeProtobuf(codec.schema, object))).toBe(true)
  })
})
