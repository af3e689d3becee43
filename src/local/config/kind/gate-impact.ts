import { lockedGates, removedGates } from '../../../api/removals/removals.js'
import { parseBool } from '../../../base/parse-bool.js'
import type { WarningReason } from '../../../base/warning.js'

/**
 * Files often keep a gate after its feature has become permanent. Returns why an item such as `Name=true` changes no result, if
 * Kubernetes locked the gate to that value and then removed it.
 */
export function gateImpact(item: string): WarningReason | undefined {
  const [name = '', value = ''] = item.split('=')
  const locked = lockedGates.get(name)
  if (!locked || !removedGates.has(name) || locked.value !== parseBool(value)) return undefined
  return { changesNoResult: 'Kubernetes now always behaves as the setting asks' }
}
