import type { Container, Pod, ResourceFieldSelector } from '../../api/types/core-v1.js'
import { quantityMilliValue, quantityValue } from '../../api/quantity.js'

/**
 * Resolves a resourceFieldRef by dividing the request or limit and rounding up. As upstream, a missing limit defaults to the amount
 * in `defaults`.
 */
export function resourceFieldValue(
  container: Pick<Container, 'resources'>,
  { resource, divisor }: ResourceFieldSelector,
  defaults: Readonly<Record<string, string>>,
): string {
  const [, kind, name = ''] = /^(limits|requests)\.(.+)$/.exec(resource) ?? []
  if (!kind || !isKnown(name)) throw new Error(`unsupported container resource : ${resource}`)
  const limit = container.resources?.limits?.[name] ?? (hasDefault(name) ? defaults[name] : undefined)
  const amount = kind === 'limits' ? limit : (container.resources?.requests?.[name] ?? '0')
  const by = divisor === undefined || Number.parseFloat(divisor) === 0 ? '1' : divisor
  const value = name === 'cpu' ? quantityMilliValue : quantityValue
  return String(Math.ceil(value(amount ?? '0') / value(by)))
}

/** Returns the limits of a container that has none: those of its pod, or else the node's allocatable amounts. */
export function defaultLimits({ spec }: Pod, allocatable: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  const ofPod = Object.entries(spec?.resources?.limits ?? {}).filter(([, amount]) => quantityMilliValue(amount) > 0)
  return { ...allocatable, ...Object.fromEntries(ofPod) }
}

function hasDefault(name: string): boolean {
  return name === 'cpu' || name === 'memory' || name === 'ephemeral-storage'
}

function isKnown(name: string): boolean {
  return hasDefault(name) || name.startsWith('hugepages-')
}
