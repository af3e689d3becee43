/** Compares the NetworkConfiguration of a --config file with the cluster. An upgrade cannot change it, because all pods must be recreated. */
import { networkName } from '../../network/manifests.js'
import type { Backend } from '../../network/routes/plan.js'
import { type AddonChoices, usesBuiltInNetwork } from '../config/addons.js'
import { networkKind } from '../config/network.js'
import { cannotChange } from './fixed-settings.js'

/** `installed` is undefined if the cluster does not have the built-in pod network. */
export function networkErrors(choices: AddonChoices, installed: Backend | undefined): string[] {
  const { disabled, backend } = choices.network ?? {}
  const error = (field: string, from: string, to: string, step: string): string[] => [
    `${networkKind}: ${cannotChange(field, from, to)} in an upgrade. ${step}`,
  ]
  if (!installed)
    return usesBuiltInNetwork(choices)
      ? error('disabled', 'true', 'false', 'Run "quorate init phase addon network" with this file first')
      : []
  if (disabled) return error('disabled', 'false', 'true', `Replace the DaemonSet ${networkName} with another pod network first`)
  if (backend && backend !== installed)
    return error('backend', installed, backend, `Edit --backend in the DaemonSet ${networkName} first, and recreate your pods`)
  return []
}
