/** Applies a kubelet's reservations to a node whose capacity is given, and not measured. */
import { quantityMilliValue, quantityValue } from '../../api/quantity.js'
import { kubeletFields } from '../configuration/kubelet-fields.js'
import { type NodeResources, nodeResources, type Reservations } from './allocatable.js'

/** The fields that the user has set. As in kind, no eviction threshold applies by default. */
export interface GivenReservations extends Partial<Omit<Reservations, 'maxPods'>> {
  readonly mergeDefaultEvictionSettings?: boolean
}

export const reservationFields: ReadonlySet<string> = new Set<keyof GivenReservations>([
  'kubeReserved',
  'systemReserved',
  'evictionHard',
  'mergeDefaultEvictionSettings',
  'podsPerCore',
  'localStorageCapacityIsolation',
])

/** Returns the hard eviction thresholds that apply, by signal. */
export function hardThresholds({ evictionHard, mergeDefaultEvictionSettings }: GivenReservations): Readonly<Record<string, string>> {
  const defaults = mergeDefaultEvictionSettings ? { ...kubeletFields.evictionHard.default, 'nodefs.available': '0%' } : {}
  return { ...defaults, ...evictionHard }
}

/** Returns undefined if the whole capacity is allocatable because no field is set. */
export function simulatedResources(capacity: NodeResources['capacity'], given: GivenReservations): NodeResources | undefined {
  if (!Object.keys(given).some((field) => reservationFields.has(field))) return undefined
  const { cpu, memory, pods, 'ephemeral-storage': storage, ...others } = capacity
  const hugePages = Object.entries(others).filter(([name]) => name.startsWith('hugepages-'))
  const resources = nodeResources(
    {
      cpus: quantityMilliValue(cpu) / 1_000,
      memoryBytes: quantityValue(memory),
      ephemeralStorageBytes: quantityValue(storage),
      hugePages: Object.fromEntries(hugePages.map(([name, amount]) => [name, quantityValue(amount)])),
    },
    {
      maxPods: quantityValue(pods),
      podsPerCore: given.podsPerCore ?? 0,
      kubeReserved: given.kubeReserved ?? {},
      systemReserved: given.systemReserved ?? {},
      evictionHard: hardThresholds(given),
      localStorageCapacityIsolation: given.localStorageCapacityIsolation ?? true,
    },
  )
  return { capacity: { ...others, ...resources.capacity }, allocatable: { ...others, ...resources.allocatable } }
}
