/** The reasons why a part of a kind configuration can be ignored with only a warning. */
import type { WarningReason } from '../../../base/warning.js'

export const asInKind: WarningReason = { sameAs: 'kind' }

/** kubeadm warns about a field that its format lacks, and continues. */
export const unknownToKubeadm: WarningReason = { sameAs: 'kubeadm' }

export const noPrograms: WarningReason = { changesNoResult: 'it affects only the programs in pods, and simulated pods run none' }

export const onlyMetrics: WarningReason = { changesNoResult: "it only lets a scraper reach a component's own metrics" }

export const onlySetup: WarningReason = { changesNoResult: 'it affects only how the nodes are set up, and not the cluster that results' }
