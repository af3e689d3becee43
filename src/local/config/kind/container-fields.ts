/** Finds the fields of a KubeletConfiguration that need a node with containers. */
import { isDeepStrictEqual } from 'node:util'
import { changesResult, type Explanation } from '../../../component-base/ignored/ignored-settings.js'
import { runtimeFields } from '../../../components/kubelet/supported-fields.js'
import { kubeletFields } from '../../../kubelet/configuration/kubelet-fields.js'
import { readFields } from '../../../kubelet/configuration/read.js'
import { noPrograms } from './impacts.js'
import type { Review } from './review.js'

const reason = 'it has an effect only on pods that run in containers. Use a lab (--driver docker) or --runtime cri'

/** With these, a node terminates pods and reports that, which simulated pods would show too. */
const terminatingFields = new Set(['evictionSoft', 'shutdownGracePeriod', 'shutdownGracePeriodByPodPriority'])

/** Returns why the field has no effect on the nodes of this runtime, or undefined if the runtime is no obstacle. */
export function withoutContainers(field: string, value: unknown, { runtime }: Review): Explanation | undefined {
  if (runtime === 'process') {
    const isAffected = field === 'allowedUnsafeSysctls' || (runtimeFields.has(field) && field !== 'podLogsDir')
    return isAffected ? { reason, impact: { chosenWith: '--runtime process, which isolates nothing' } } : undefined
  }
  if (runtime !== 'sim' || !runtimeFields.has(field)) return undefined
  return { reason, impact: terminatingFields.has(field) && !isDefaultValue(field, value) ? changesResult : noPrograms }
}

/** Returns whether a kubelet has this value of the field anyway. */
export function isDefaultValue(field: string, value: unknown): boolean {
  // An invalid value is read as the default.
  const { values, errors } = readFields(kubeletFields, { [field]: value })
  return errors.length === 0 && isDeepStrictEqual(values[field], readFields(kubeletFields, {}).values[field])
}
