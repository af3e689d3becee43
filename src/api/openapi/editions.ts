/**
 * Identifies each OpenAPI document by a hash of its inputs, so that the index needs no document. Clients cache a document by its hash, so
 * the hash must change whenever the content does.
 */
import { fingerprint } from '../../base/fingerprint.js'
import { lazily } from '../../base/lazily.js'
import { stringifyJson } from '../codec/exact-json.js'
import { type DocumentedResource, documentV2, documentV3, partsV3 } from './documents.js'
import { encodeOpenApiV2 } from './protobuf-v2.js'
import { encodeOpenApiV3 } from './protobuf-v3.js'
import type { JsonSchema } from './type-schemas.js'

export type DocumentFormat = 'json' | 'protobuf'

/** A document as one set of resources gives it. */
export interface Edition {
  hash(): string
  /** Builds the document. */
  encode(format: DocumentFormat): Uint8Array
}

/** The part of the v2 document that an aggregated API contributes. */
export interface Addition {
  readonly hash: string
  addTo(document: JsonSchema): JsonSchema
}

const encoder = new TextEncoder()

/** Returns the v3 documents by their path under /openapi/v3/. */
export function editionsV3(resources: readonly DocumentedResource[], gitVersion: string): Map<string, Edition> {
  const editions = new Map<string, Edition>()
  for (const [path, part] of partsV3(resources))
    editions.set(path, {
      hash: lazily(() => hashOf([gitVersion, path, ...part.resources.map(inputOf)])),
      encode: (format) => encode(documentV3(part, apiLevel(gitVersion)), format, encodeOpenApiV3),
    })
  return editions
}

export function editionV2(resources: readonly DocumentedResource[], gitVersion: string, additions: readonly Addition[] = []): Edition {
  const document = (): JsonSchema => additions.reduce((whole, each) => each.addTo(whole), documentV2(resources, apiLevel(gitVersion)))
  return {
    hash: lazily(() => hashOf([gitVersion, 'v2', ...resources.map(groupedInputOf), ...additions.map(({ hash }) => hash)])),
    encode: (format) => encode(document(), format, encodeOpenApiV2),
  }
}

function encode(document: JsonSchema, format: DocumentFormat, asProtobuf: (document: JsonSchema) => Uint8Array): Uint8Array {
  return format === 'json' ? encoder.encode(stringifyJson(document)) : asProtobuf(document)
}

function hashOf(inputs: readonly string[]): string {
  return fingerprint(inputs.join('\n')).toUpperCase()
}

/** The server's version determines a built-in resource, except that flags can disable it or its subresources. */
function inputOf({ info, schema }: DocumentedResource): string {
  return `${info.resource} ${schema?.hash ?? [...info.subresources.keys()].join()}`
}

function groupedInputOf(resource: DocumentedResource): string {
  return `${resource.info.group}/${resource.info.version}/${inputOf(resource)}`
}

/** Converts "v1.36.0" to "1.36", because the documents describe the API version instead of the build. */
function apiLevel(gitVersion: string): string {
  return /\d+\.\d+/.exec(gitVersion)?.[0] ?? gitVersion
}
