/** The ledger: the differences from kube-apiserver that are deliberate or not worth matching. Keep each entry as narrow as its reason. */
import { inEmptyValues } from './known/empty-values.js'
import { inEqualQuantities } from './known/equal-quantities.js'
import { inMachinery } from './known/machinery.js'
import { inOtherKinds } from './known/other-kinds.js'
import { inWorkloads } from './known/workloads.js'
import type { KnownDifference } from './ledger.js'

export const knownDifferences: readonly KnownDifference[] = [
  ...inMachinery,
  ...inWorkloads,
  ...inOtherKinds,
  ...inEmptyValues,
  ...inEqualQuantities,
]
