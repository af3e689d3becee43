import type { Node } from '../../../api/types/core-v1.js'

/** Returns whether the node's kubelet can skip these driver calls. An older kubelet would wait for a driver that may not exist. */
export function canSkipOperations({ status }: Node, skipped: readonly string[] | undefined): boolean {
  return !skipped?.length || status?.declaredFeatures?.includes('DRAOptionalNodeOperations') === true
}
