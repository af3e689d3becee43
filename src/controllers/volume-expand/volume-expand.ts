/** Records an ExternalExpanding event for a PVC that requests more than its capacity. The CSI driver's resizer does the expansion. */
import { keyOf } from '../../api/object.js'
import { quantityValue } from '../../api/quantity.js'
import type { PersistentVolume, PersistentVolumeClaim } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import type { Controller } from '../controller.js'

export function needsExpansion({ metadata, spec, status }: PersistentVolumeClaim): boolean {
  if (status?.phase !== 'Bound' || metadata.deletionTimestamp) return false
  return quantityValue(spec?.resources?.requests?.storage) > quantityValue(status.capacity?.storage)
}

export function volumeExpandController(): Controller {
  return {
    name: 'persistentvolume-expander-controller',
    eventSource: 'volume_expand',
    watches: [
      {
        resource: resources.persistentVolumeClaims,
        toKeys: (object, _view, change) => (change !== 'delete' && needsExpansion(object as PersistentVolumeClaim) ? [keyOf(object)] : []),
        changed: (object, old) => !needsExpansion(old as PersistentVolumeClaim) && needsExpansion(object as PersistentVolumeClaim),
      },
      { resource: resources.persistentVolumes, toKeys: () => [], changed: () => false },
    ],
    reconcile(key, view) {
      const claim = view.lister<PersistentVolumeClaim>(resources.persistentVolumeClaims).get(key)
      if (!claim || !needsExpansion(claim)) return Promise.resolve()
      const volume = view.lister<PersistentVolume>(resources.persistentVolumes).get(claim.spec?.volumeName ?? '')
      if (volume?.spec?.claimRef?.uid !== claim.metadata.uid)
        return Promise.reject(new Error(`cannot expand PVC ${key}: its PersistentVolume is not bound to it`))
      const about = { ...claim, apiVersion: 'v1', kind: 'PersistentVolumeClaim' }
      view.events.event(about, 'Normal', 'ExternalExpanding', 'waiting for an external controller to expand this PVC')
      return Promise.resolve()
    },
  }
}
