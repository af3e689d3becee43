/** Decodes the Secret in which Helm stores a release. Helm cannot upgrade a release whose stored manifest has a removed API. */
import { gunzipSync } from 'node:zlib'
import type { UnknownObject } from '../../../api/object.js'
import { objectsIn, parseDocuments } from '../documents.js'
import { textOf } from './text.js'

export interface HelmRelease {
  readonly name: string
  /** The version of the chart. */
  readonly version: string | undefined
  readonly kubeVersion: string | undefined
  readonly objects: readonly UnknownObject[]
}

interface StoredRelease {
  readonly manifest?: unknown
  readonly chart?: { readonly metadata?: { readonly version?: unknown; readonly kubeVersion?: unknown } }
}

/** A Secret holds at most 1 MiB, and manifests compress about twenty to one. */
const releaseBytesMax = 32 * 2 ** 20

/** Returns undefined for any other Secret, and for a revision that is not deployed. Throws if the release is damaged. */
export function helmReleaseIn({ type, metadata, data }: UnknownObject): HelmRelease | undefined {
  const { status, name = metadata.name ?? '' } = metadata.labels ?? {}
  if (type !== 'helm.sh/release.v1' || status !== 'deployed') return undefined
  // Helm encodes the compressed release, and the Secret encodes that text again.
  const encoded = Buffer.from((data as { release: string }).release, 'base64').toString('latin1')
  const json = gunzipSync(Buffer.from(encoded, 'base64'), { maxOutputLength: releaseBytesMax }).toString()
  const { manifest, chart } = JSON.parse(json) as StoredRelease
  const objects = parseDocuments(textOf(manifest) ?? '', name).flatMap((document) => objectsIn(document, name, () => undefined))
  return { name, version: textOf(chart?.metadata?.version), kubeVersion: textOf(chart?.metadata?.kubeVersion), objects }
}
