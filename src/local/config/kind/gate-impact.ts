import { lockedGates, removedGates } from '../../../api/removals/removals.js'
import { parseBool } from '../../../base/parse-bool.js'
import type { WarningReason } from '../../../base/warning.js'
import type { Review } from './review.js'

/**
 * Files often keep a gate after its feature has become permanent. Returns why an item such as `Name=true` is only a warning, if Kubernetes
 * locked the gate to that value and then removed it. kind fails with such a gate, unless an image pins a version that still has it.
 */
export function gateImpact(item: string, { pinnedMinor, exists }: Pick<Review, 'pinnedMinor' | 'exists'>): WarningReason | undefined {
  const [name = '', value = ''] = item.split('=')
  const removedIn = removedGates.get(name)
  const locked = lockedGates.get(name)
  if (removedIn === undefined || !locked || locked.value !== parseBool(value)) return undefined
  if (!exists && (pinnedMinor ?? removedIn) >= removedIn) return undefined
  return { changesNoResult: 'Kubernetes now always behaves as the setting asks' }
}
