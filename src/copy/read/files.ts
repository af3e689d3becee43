/** Reads a copy from files. */
import { parseYamlDocuments } from '../../api/codec/yaml/yaml-file.js'
import type { UnknownObject } from '../../api/object.js'
import { readTextFile } from '../../base/node/text-file.js'
import type { ClusterCopy } from '../copy.js'

export function readFileCopy(paths: readonly string[]): ClusterCopy {
  const documents = paths.flatMap((path) => parseYamlDocuments(readTextFile(path), path)) as UnknownObject[]
  const all = documents.flatMap((document) => (document.items as UnknownObject[] | undefined) ?? [document])
  const objects = all.filter(({ metadata }) => metadata.uid)
  const takenAtMs = objects.reduce((latest, { metadata }) => Math.max(latest, Date.parse(metadata.creationTimestamp ?? '') || 0), 0)
  return { source: paths.join(', '), takenAtMs, objects, manifests: all.filter(({ metadata }) => !metadata.uid), gaps: [] }
}
