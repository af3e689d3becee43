/**
 * Lists the OpenAPI documents that the build writes into the package, because building them takes a new API server a third of a second.
 * The name of each has the hash of its inputs, so a server with another version or other resources does not find it, and builds its own.
 */
import { builtinResources } from '../registry.js'
import { gitVersion } from '../version.js'
import { type DocumentFormat, type Edition, editionsV3, editionV2 } from './editions.js'

export function prebuiltName(edition: Edition, format: DocumentFormat): string {
  return `${edition.hash()}.${format}`
}

/** Returns the documents of an API server with default flags, by name. No common client reads version 3 as protobuf. */
export function prebuiltDocuments(): Map<string, Uint8Array> {
  const resources = builtinResources().map((info) => ({ info }))
  const documents = new Map<string, Uint8Array>()
  const add = (edition: Edition, format: DocumentFormat): void => void documents.set(prebuiltName(edition, format), edition.encode(format))
  for (const edition of editionsV3(resources, gitVersion).values()) add(edition, 'json')
  add(editionV2(resources, gitVersion), 'json')
  add(editionV2(resources, gitVersion), 'protobuf')
  return documents
}
