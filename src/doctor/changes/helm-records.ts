/** Reads Helm's release records. Their names and labels are metadata, but their manifests are the contents of a Secret. */
import { gunzipSync } from 'node:zlib'
import { parseYamlDocuments, yamlFileMaxBytes } from '../../api/codec/yaml/yaml-file.js'
import type { KubeObject } from '../../api/object.js'
import { isRecord } from '../../base/record.js'
import { resources } from '../../client/resources.js'
import { unlessFailed } from '../reads/out-of-reach.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { customGroupOf, type Subject } from '../objects/subject.js'
import { grouped } from '../objects/workloads.js'

export interface HelmRevision {
  readonly namespace: string
  readonly release: string
  readonly number: number
  readonly status: string
  readonly record: KubeObject
}

/** The revisions of a release, newest first. */
export type HelmHistory = readonly [HelmRevision, ...HelmRevision[]]

export const releaseAnnotation = 'meta.helm.sh/release-name'
export const releaseNamespaceAnnotation = 'meta.helm.sh/release-namespace'

const recordName = /^sh\.helm\.release\.v1\.(.+)\.v(\d+)$/

export const isHelmRecord = (name: string): boolean => recordName.test(name)

/** Throws StatusError Forbidden if the user cannot list Secrets. */
export async function helmHistories(cluster: Snapshot): Promise<readonly HelmHistory[]> {
  const revisions = (await cluster.metadata(resources.secrets)).flatMap(revisionOf).sort((a, b) => b.number - a.number)
  return grouped(revisions, ({ namespace, release }) => `${namespace}/${release}`)
}

function revisionOf(record: KubeObject): readonly HelmRevision[] {
  const { namespace = '', name = '', labels = {} } = record.metadata
  const [, release, number] = recordName.exec(name) ?? []
  return release ? [{ namespace, release, number: Number(number), status: labels.status ?? '', record }] : []
}

/** Returns "KIND/NAME", or "KIND/NAME/GROUP" for a custom resource. */
export const manifestKey = ({ kind, name, group }: Omit<Subject, 'namespace'>): string => [kind, name, ...(group ? [group] : [])].join('/')

/** Returns the key of the object that a manifest describes, or undefined if that is in another namespace. */
export function keyOfManifest({ apiVersion, kind, metadata }: Record<string, unknown>, namespace: string): string | undefined {
  if (!isRecord(metadata) || (metadata.namespace || namespace) !== namespace) return undefined
  return manifestKey({ kind: String(kind), name: String(metadata.name), ...customGroupOf(apiVersion) })
}

/** Returns the revision's objects in its namespace by `manifestKey`, or undefined if the record cannot be read. */
export async function manifestsOf(
  { secretData }: Snapshot,
  { namespace, record }: HelmRevision,
): Promise<ReadonlyMap<string, Record<string, unknown>> | undefined> {
  const encoded = secretData && (await unlessFailed(secretData(namespace, record.metadata.name ?? '')))?.get('release')
  const entries = (encoded && decode(encoded))?.filter(isRecord).flatMap((object) => {
    const key = keyOfManifest(object, namespace)
    return key ? [[key, object] as const] : []
  })
  return entries && new Map(entries)
}

/** Anyone who can create a Secret can write a record, so its size is bounded and a damaged one is skipped. */
function decode(encoded: Buffer): readonly unknown[] | undefined {
  try {
    const json = gunzipSync(Buffer.from(encoded.toString(), 'base64'), { maxOutputLength: yamlFileMaxBytes })
    const { manifest } = JSON.parse(json.toString()) as { readonly manifest: string }
    // Helm installs charts that repeat a key, such as a label.
    return parseYamlDocuments(manifest, 'the manifest', { onDuplicateKey: () => undefined })
  } catch {
    return undefined
  }
}
