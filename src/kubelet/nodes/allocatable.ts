import { isQuantity, quantityMilliValue, quantityValue } from '../../api/quantity.js'

/** Computes Node Allocatable, which is the capacity minus the system and kubelet reservations and the hard eviction thresholds. */
export interface MachineCapacity {
  readonly cpus: number
  readonly memoryBytes: number
  readonly ephemeralStorageBytes: number
  /** The bytes by resource name, such as "hugepages-2Mi". */
  readonly hugePages: Readonly<Record<string, number>>
}

export interface Reservations {
  readonly maxPods: number
  readonly podsPerCore: number
  readonly kubeReserved: Readonly<Record<string, string>>
  readonly systemReserved: Readonly<Record<string, string>>
  readonly evictionHard: Readonly<Record<string, string>>
  /** If false, the node has no resource ephemeral-storage. */
  readonly localStorageCapacityIsolation?: boolean
}

export interface NodeResources {
  readonly capacity: Readonly<Record<string, string>>
  readonly allocatable: Readonly<Record<string, string>>
}

export function nodeResources(machine: MachineCapacity, reservations: Reservations): NodeResources {
  const { cpus, memoryBytes, ephemeralStorageBytes, hugePages } = machine
  const { maxPods, podsPerCore, evictionHard, localStorageCapacityIsolation = true } = reservations
  const pods = podsPerCore > 0 ? Math.min(Math.floor(podsPerCore * cpus), maxPods) : maxPods
  const kept = (resource: string, value: (text: string | undefined) => number) =>
    value(reservations.kubeReserved[resource]) + value(reservations.systemReserved[resource])
  const inHugePages = Object.values(hugePages).reduce((sum, bytes) => sum + bytes, 0)
  const memoryLeft =
    memoryBytes - kept('memory', quantityValue) - thresholdBytes(evictionHard['memory.available'], memoryBytes) - inHugePages
  const storageLeft =
    ephemeralStorageBytes -
    kept('ephemeral-storage', quantityValue) -
    thresholdBytes(evictionHard['nodefs.available'], ephemeralStorageBytes)
  const pages = Object.fromEntries(Object.entries(hugePages).map(([name, bytes]) => [name, binaryQuantity(bytes)]))
  const pagesLeft = Object.fromEntries(
    Object.entries(hugePages).map(([name, bytes]) => [name, binaryQuantity(bytes - kept(name, quantityValue))]),
  )
  const storage = (amount: string): Record<string, string> => (localStorageCapacityIsolation ? { 'ephemeral-storage': amount } : {})
  return {
    capacity: {
      cpu: milliQuantity(cpus * 1_000),
      ...storage(binaryQuantity(ephemeralStorageBytes)),
      ...pages,
      memory: binaryQuantity(memoryBytes),
      pods: String(pods),
    },
    allocatable: {
      cpu: milliQuantity(cpus * 1_000 - kept('cpu', quantityMilliValue)),
      ...storage(String(Math.max(0, storageLeft))),
      ...pagesLeft,
      memory: binaryQuantity(Math.max(0, memoryLeft)),
      pods: String(pods),
    },
  }
}

/** Returns whether the text is a quantity or a percentage, which an eviction threshold must be. */
export function isThreshold(text: string): boolean {
  return /^\d*\.?\d+%$/.test(text) || (isQuantity(text) && !text.startsWith('-'))
}

/** Converts a quantity or a percentage of the capacity to bytes. "100%" disables a threshold. */
export function thresholdBytes(text: string | undefined, capacity: number): number {
  if (text === undefined || text === '100%') return 0
  return text.endsWith('%') ? Math.floor((capacity * Number.parseFloat(text)) / 100) : quantityValue(text)
}

const binarySuffixes = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei']

/** Formats a BinarySI quantity with the largest suffix that leaves no remainder, as apimachinery does. */
export function binaryQuantity(bytes: number): string {
  let rest = Math.max(0, Math.floor(bytes))
  let index = 0
  while (rest >= 1_024 && rest % 1_024 === 0 && index < binarySuffixes.length - 1) {
    rest /= 1_024
    index++
  }
  return `${rest}${binarySuffixes[index]}`
}

function milliQuantity(milli: number): string {
  const left = Math.max(0, Math.round(milli))
  return left % 1_000 === 0 ? String(left / 1_000) : `${left}m`
}
