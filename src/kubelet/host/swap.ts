/** Applies the kubelet's swap settings to a host (KEP-2400). */
import { QuorateError } from '../../base/errors.js'
import type { Logger } from '../../base/logger.js'
import { warning } from '../../base/warning.js'
import type { KubeletConfiguration } from '../configuration/kubelet-fields.js'
import type { LinuxMachine } from '../machine/linux.js'

export interface NodeSwap {
  readonly capacity: number
  /** The swap that containers share, or undefined if the kernel cannot limit it. */
  readonly forContainers: number | undefined
}

/** Throws BadConfig if the host has swap and failSwapOn is set. */
export async function nodeSwap(
  machine: Pick<LinuxMachine, 'swap' | 'canLimitSwap'>,
  { failSwapOn, memorySwap }: Pick<KubeletConfiguration, 'failSwapOn' | 'memorySwap'>,
  logger: Pick<Logger, 'warn'>,
  cannotHonor: (setting: string, reason: string) => void,
): Promise<NodeSwap> {
  const { capacity } = machine.swap()
  if (capacity > 0 && failSwapOn)
    throw new QuorateError('BadConfig', 'running with swap on is not supported, because failSwapOn is true', {
      remedy: 'Turn swap off with "swapoff -a", or set failSwapOn to false.',
    })
  if (await machine.canLimitSwap()) return { capacity, forContainers: memorySwap.swapBehavior === 'LimitedSwap' ? capacity : 0 }
  if (memorySwap.swapBehavior === 'LimitedSwap') cannotHonor('memorySwap.swapBehavior', 'LimitedSwap needs cgroup v2 with swap accounting')
  else if (capacity > 0)
    logger.warn(
      warning('Cannot enforce memorySwap.swapBehavior, because it needs cgroup v2 with swap accounting', { sameAs: 'Kubernetes' }),
    )
  return { capacity, forContainers: undefined }
}
