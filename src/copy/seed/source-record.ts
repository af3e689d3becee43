/** Records the Secrets, ConfigMaps and sysctls that a copy's workloads use. Its simulated nodes excuse only those. */
import { keyOf, type UnknownObject } from '../../api/object.js'
import { timestamp } from '../../base/clock.js'
import { sourceRecord } from '../../kubelet/fleet/copy-source.js'
import { typeOf } from './draft.js'
import { inferred } from './inferred.js'
import type { Seed } from './seed.js'
import { podSpecOf } from './templates.js'

/** A larger record would not fit in a ConfigMap. Without a record, the nodes excuse everything, so the copy still starts. */
const recordLengthMax = 1_000_000

export function withSourceRecord(seed: Seed, takenAtMs: number): Seed {
  const pods = [...seed.objects, ...seed.manifests].flatMap((object) => {
    const spec = podSpecOf(object)
    return spec ? { metadata: { namespace: object.metadata.namespace || 'default' }, spec } : []
  })
  const content = sourceRecord(pods)
  const record = inferred({ ...content, metadata: { ...content.metadata, creationTimestamp: timestamp(takenAtMs) } })
  // The source can itself be a copy.
  const isOther = (object: UnknownObject): boolean => typeOf(object) !== 'v1/ConfigMap' || keyOf(object) !== keyOf(record)
  const added = JSON.stringify(record).length <= recordLengthMax ? [record] : []
  return { ...seed, objects: [...seed.objects.filter(isOther), ...added], manifests: seed.manifests.filter(isOther) }
}
