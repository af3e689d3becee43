import { cloneJson } from '../../../api/clone-json.js'
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec, TypedLocalObjectReference } from '../../../api/types/core-v1.js'
import type { Strategy } from '../strategy.js'

export const persistentVolumeClaimStrategy: Strategy<PersistentVolumeClaim> = {
  resource: { group: '', resource: 'persistentvolumeclaims' },
  generation: 'none',
  prepareForCreate(claim) {
    claim.status = { phase: 'Pending' }
    alignDataSources(claim, {})
  },
  prepareForUpdate(claim, old) {
    claim.status = cloneJson(old.status ?? {})
    alignDataSources(claim, old.spec ?? {})
  },
}

/** What the older field could always name; other kinds are the newer one's, and left out here. */
function isKnownSource({ apiGroup, kind }: TypedLocalObjectReference): boolean {
  return kind === 'PersistentVolumeClaim' ? !apiGroup : kind === 'VolumeSnapshot' && apiGroup === 'snapshot.storage.k8s.io'
}

/** dataSource and dataSourceRef name the same thing unless another namespace is meant (KEP-1495, KEP-3294). */
function alignDataSources({ spec }: PersistentVolumeClaim, old: PersistentVolumeClaimSpec): void {
  if (!spec) return
  // Sources in other namespaces are alpha: unless the claim has one already they are not kept.
  if (spec.dataSourceRef?.namespace && !old.dataSourceRef) delete spec.dataSourceRef
  // Of two fields that differ validation speaks, and what is there is not lost.
  const isJudged = old.dataSource || old.dataSourceRef || spec.dataSourceRef
  if (spec.dataSource && !isJudged && !isKnownSource(spec.dataSource)) delete spec.dataSource
  if (spec.dataSourceRef?.namespace) return
  if (spec.dataSource && !spec.dataSourceRef) spec.dataSourceRef = { ...spec.dataSource }
  else if (spec.dataSourceRef && !spec.dataSource) {
    const { apiGroup, kind, name } = spec.dataSourceRef
    spec.dataSource = { ...(apiGroup === undefined ? {} : { apiGroup }), kind, name }
  }
}
