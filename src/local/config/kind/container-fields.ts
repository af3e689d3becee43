/** Finds the fields of a KubeletConfiguration that need a node with containers. */
import { changesResult, type Explanation } from '../../../component-base/ignored/ignored-settings.js'
import { runtimeFields } from '../../../components/kubelet/supported-fields.js'
import { noPrograms } from './impacts.js'
import type { Review } from './review.js'

const reason = 'it has an effect only on pods that run in containers. Use a lab (--driver docker) or --runtime cri'

/** These decide which pods fit on a node, even if the pods are simulated. */
const allocatableFields = new Set(['kubeReserved', 'systemReserved', 'podsPerCore'])

/** Returns why the field has no effect on the nodes of this runtime, or undefined if the runtime is no obstacle. */
export function withoutContainers(field: string, { runtime }: Review): Explanation | undefined {
  if (runtime === 'process') {
    const isAffected = field === 'allowedUnsafeSysctls' || (runtimeFields.has(field) && field !== 'podLogsDir')
    if (!isAffected) return undefined
    return { reason, impact: allocatableFields.has(field) ? changesResult : { chosenWith: '--runtime process, which isolates nothing' } }
  }
  if (runtime !== 'sim' || !(runtimeFields.has(field) || field === 'protectKernelDefaults')) return undefined
  return { reason, impact: allocatableFields.has(field) ? changesResult : noPrograms }
}
