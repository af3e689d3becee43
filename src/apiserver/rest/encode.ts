/** Serializes values in the negotiated encoding. */
import { stringifyJson } from '../../api/codec/exact-json.js'
import { encodeProtobuf, jsonToProtobuf, protobufType } from '../../api/codec/protobuf.js'
import { writeYaml } from '../../api/codec/yaml/write-yaml.js'
import { apiVersionOf, parseApiVersion } from '../../api/object.js'
import { kindSchema } from '../../api/schema/schema.js'
import type { ServedResource } from '../registry/resource.js'
import type { Encoding } from './negotiation.js'

const encoder = new TextEncoder()

export const contentTypes: Readonly<Record<Encoding, string>> = {
  json: 'application/json',
  yaml: 'application/yaml',
  protobuf: protobufType,
}

export interface Encoded {
  readonly contentType: string
  readonly bytes: Uint8Array
}

/** Falls back to JSON if the kind has no protobuf schema. */
export function encodeValue(value: unknown, encoding: Encoding): Encoded {
  if (encoding === 'yaml') return { contentType: contentTypes.yaml, bytes: encoder.encode(writeYaml(value, { sortKeys: true })) }
  if (encoding === 'protobuf') {
    const bytes = protobufOf(value)
    if (bytes) return { contentType: contentTypes.protobuf, bytes }
  }
  return { contentType: contentTypes.json, bytes: encoder.encode(`${stringifyJson(value)}\n`) }
}

export function protobufOf(value: unknown): Uint8Array | undefined {
  const object = value as { kind?: string; apiVersion?: string } & Record<string, unknown>
  const schema = kindSchema({ ...parseApiVersion(object.apiVersion ?? ''), kind: object.kind ?? '' })
  return schema && encodeProtobuf(schema, object as never)
}

/** Transcodes stored JSON directly to protobuf. Returns undefined if the version needs conversion or has no protobuf schema. */
export function storedAsProtobuf({ info, conversion }: ServedResource, json: Uint8Array): Uint8Array | undefined {
  const schema = conversion ? undefined : kindSchema(info)
  return schema && jsonToProtobuf(schema, { kind: info.kind, apiVersion: apiVersionOf(info) }, json)
}
