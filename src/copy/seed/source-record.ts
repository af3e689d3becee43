/** Records the Secrets, ConfigMaps and sysctls that a copy's workloads use. Its simulated nodes excuse only those. */
import { keyOf, type UnknownObject } from '../../api/object.js'
import { timestamp } from '../../base/clock.js'
import { sourceRecord, sourceRecordPrefix } from '../../kubelet/fleet/copy-source.js'
import { typeOf } from './draft.js'
import { inferred } from './inferred.js'
import type { Seed } from './seed.js'
import { podSpecOf } from './templates.js'

export function withSourceRecord(seed: Seed, takenAtMs: number): Seed {
  const pods = [...seed.objects, ...seed.manifests].flatMap((object) => {
    const spec = podSpecOf(object)
    return spec ? { metadata: { namespace: object.metadata.namespace || 'default' }, spec } : []
  })
  const creationTimestamp = timestamp(takenAtMs)
  const record = sourceRecord(pods).map((part) => inferred({ ...part, metadata: { ...part.metadata, creationTimestamp } }))
  // The source can itself be a copy.
  const isOther = (object: UnknownObject): boolean =>
    typeOf(object) !== 'v1/ConfigMap' || !keyOf(object).startsWith(keyOf({ metadata: sourceRecordPrefix }))
  return { ...seed, objects: [...seed.objects.filter(isOther), ...record], manifests: seed.manifests.filter(isOther) }
}
