import { cloneJson } from '../../../api/clone-json.js'
import { timestamp } from '../../../base/clock.js'
import type { PersistentVolume } from '../../../api/types/core-v1.js'
import type { Strategy } from '../strategy.js'

export const persistentVolumeStrategy: Strategy<PersistentVolume> = {
  resource: { group: '', resource: 'persistentvolumes' },
  generation: 'none',
  prepareForCreate(volume, { clock }) {
    volume.status = { phase: 'Pending', lastPhaseTransitionTime: timestamp(clock.now()) }
  },
  prepareForUpdate(volume, old) {
    volume.status = cloneJson(old.status ?? {})
  },
  prepareForStatusUpdate(volume, old, { clock }) {
    const status = (volume.status ??= {})
    const { phase, lastPhaseTransitionTime: last } = old.status ?? {}
    if (status.phase === phase) {
      if (last) status.lastPhaseTransitionTime ??= last
      return
    }
    // Use the current time unless the client set a new one (KEP-3762).
    if (!status.lastPhaseTransitionTime || status.lastPhaseTransitionTime === last) status.lastPhaseTransitionTime = timestamp(clock.now())
  },
}
