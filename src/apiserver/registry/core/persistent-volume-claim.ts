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

/** Returns true for the kinds that dataSource supports. Other kinds need dataSourceRef. */
function isKnownSource({ apiGroup, kind }: TypedLocalObjectReference): boolean {
  return kind === 'PersistentVolumeClaim' ? !apiGroup : kind === 'VolumeSnapshot' && apiGroup === 'snapshot.storage.k8s.io'
}

/** Keeps dataSource and dataSourceRef equal, unless the source is in another namespace (KEP-1495, KEP-3294). */
function alignDataSources({ spec }: PersistentVolumeClaim, old: PersistentVolumeClaimSpec): void {
  if (!spec) return
  // Cross-namespace sources are alpha, so drop them unless the stored PVC has a dataSourceRef.
  if (spec.dataSourceRef?.namespace && !old.dataSourceRef) delete spec.dataSourceRef
  // Keep an unknown dataSource if the stored PVC has a source, or if validation can compare it with dataSourceRef.
  const keepsDataSource = old.dataSource || old.dataSourceRef || spec.dataSourceRef
  if (spec.dataSource && !keepsDataSource && !isKnownSource(spec.dataSource)) delete spec.dataSource
  if (spec.dataSourceRef?.namespace) return
  if (spec.dataSource && !spec.dataSourceRef) spec.dataSourceRef = { ...spec.dataSource }
  else if (spec.dataSourceRef && !spec.dataSource) {
    const { apiGroup, kind, name } = spec.dataSourceRef
    spec.dataSource = { ...(apiGroup === undefined ? {} : { apiGroup }), kind, name }
  }
}
