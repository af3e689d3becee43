/** Prefers nodes where the pod makes resource utilization more even. A node that is out of memory wastes its CPU. */
import { hints, type Plugin, scoreMax } from '../../framework/plugin.js'
import type { Devices } from '../dynamic-resources/devices.js'
import { plainInput, type ResourceWeight, withDefaults } from './scoring.js'

export interface BalancedAllocationArgs {
  readonly resources?: readonly ResourceWeight[]
}

export function balancedAllocation(args: BalancedAllocationArgs, devices: Pick<Devices, 'counter'>): Plugin {
  const resources = withDefaults(args.resources)
  return {
    name: 'NodeResourcesBalancedAllocation',
    events: hints({}),
    score(pod, slots, { nodes }, into) {
      const inputs = resources.flatMap(({ name, weight }) => plainInput(name, weight, { pod, nodes, slots, devices }))
      // Skip pods without requests, which would all prefer the same node (kubernetes#129138).
      if (inputs.every(({ own }) => own === 0)) return false
      const fractions = new Float64Array(inputs.length)
      /** Returns how even the node's resource utilization is, from 50 to 100. */
      const balance = (slot: number, withPod: boolean) => {
        let count = 0
        for (const { allocatable, requested, own } of inputs) {
          const has = allocatable[slot] as number
          if (has > 0) fractions[count++] = Math.min(1, ((requested[slot] as number) + (withPod ? own : 0)) / has)
        }
        return Math.floor((1 - deviation(fractions, count)) * scoreMax)
      }
      for (let i = 0; i < slots.length; i++) {
        const slot = slots[i] as number
        // Score the change in balance: 75 for no change, and 100 for the largest improvement.
        into[i] = half + Math.floor((half + balance(slot, true) - balance(slot, false)) / 2)
      }
      return true
    },
  }
}

const half = scoreMax / 2

function deviation(values: Float64Array, count: number): number {
  if (count < 2) return 0
  if (count === 2) return Math.abs((values[0] as number) - (values[1] as number)) / 2
  let mean = 0
  for (let i = 0; i < count; i++) mean += values[i] as number
  mean /= count
  let sum = 0
  for (let i = 0; i < count; i++) sum += ((values[i] as number) - mean) ** 2
  return Math.sqrt(sum / count)
}
