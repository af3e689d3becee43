/** The reasons why a part of a kind configuration can be ignored with only a warning. */
import type { WarningReason } from '../../../base/warning.js'
import { changesResult, type Impact } from '../../../component-base/ignored/ignored-settings.js'
import type { Review } from './review.js'

export const asInKind: WarningReason = { sameAs: 'kind' }

/** kubeadm warns about a field that its format lacks, and continues. */
export const unknownToKubeadm: WarningReason = { sameAs: 'kubeadm' }

export const noPrograms: WarningReason = { changesNoResult: 'it affects only the programs in pods, and simulated pods run none' }

export const onlySetup: WarningReason = { changesNoResult: 'it affects only how the nodes are set up, and not the cluster that results' }

/** Returns the impact of a setting that only a program in a pod can notice, such as the address of a component's metrics. */
export function onPrograms({ capabilities }: Review): Impact {
  return capabilities.realPods ? changesResult : noPrograms
}
