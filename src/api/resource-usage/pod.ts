import { initAndRegularContainers } from '../pods/containers.js'
import type { Container, Pod, PodSpec } from '../types/core-v1.js'
import { addAmounts, type Amount, amountOf, compareAmounts } from './amount.js'

type Side = 'requests' | 'limits'

/** Returns whether a resource can have a limit but no request. */
export const isLimitOnly = (name: string): boolean => name === 'swap' || name === 'pids'

/** Returns the requests or limits in a pod's spec. Pod-level resources take precedence (KEP-2837). The runtime's overhead is added last. */
export function podUsage({ spec }: Pod, side: Side): Map<string, Amount> {
  return withPodLevel(containersUsage(spec, side), spec, side)
}

/** Returns the limits that a quota charges. Unlike `podUsage`, they have no CPU or memory if one container is unlimited. */
export function chargedLimits({ spec }: Pod): Map<string, Amount> {
  const total = containersUsage(spec, 'limits')
  for (const name of ['cpu', 'memory']) if (hasUnlimitedContainer(spec, name)) total.delete(name)
  return withPodLevel(total, spec, 'limits')
}

/** Returns whether a container has no limit for CPU or memory. A limit of zero means the same. */
export function hasUnlimitedContainer(spec: PodSpec | undefined, name: string): boolean {
  return initAndRegularContainers(spec).some(({ resources }) => amountOf(resources?.limits?.[name]).nanos === 0n)
}

/** Returns the larger of the containers plus sidecars, and any init container plus the sidecars before it (KEP-753). */
export function containersUsage(spec: PodSpec | undefined, side: Side): Map<string, Amount> {
  const running = sumOf((spec?.containers ?? []).map((container) => amountsOf(container.resources?.[side])))
  const sidecars = new Map<string, Amount>()
  const starting = new Map<string, Amount>()
  for (const container of spec?.initContainers ?? []) {
    const own = amountsOf(container.resources?.[side])
    if (isSidecar(container)) {
      addAll(running, own)
      addAll(sidecars, own)
    }
    // Only this container's own resources can reach a new peak while it starts.
    const moment = new Map<string, Amount>()
    for (const name of own.keys()) {
      const amount = sidecars.get(name)
      if (amount) moment.set(name, amount)
    }
    if (!isSidecar(container)) addAll(moment, own)
    raiseAll(starting, moment)
  }
  raiseAll(running, starting)
  return running
}

function withPodLevel(total: Map<string, Amount>, spec: PodSpec | undefined, side: Side): Map<string, Amount> {
  for (const [name, amount] of amountsOf(spec?.resources?.[side])) total.set(name, amount)
  // Overhead counts towards a limit only where there is one.
  for (const [name, text] of Object.entries(spec?.overhead ?? {}))
    if (side === 'requests' || total.has(name)) addAll(total, new Map([[name, amountOf(text)]]))
  return total
}

function isSidecar(container: Container): boolean {
  return container.restartPolicy === 'Always'
}

export function amountsOf(quantities: Readonly<Record<string, string>> | undefined): Map<string, Amount> {
  return new Map(Object.entries(quantities ?? {}).map(([name, text]) => [name, amountOf(text)]))
}

function sumOf(parts: readonly ReadonlyMap<string, Amount>[]): Map<string, Amount> {
  const sum = new Map<string, Amount>()
  for (const part of parts) addAll(sum, part)
  return sum
}

export function addAll(into: Map<string, Amount>, from: ReadonlyMap<string, Amount>): void {
  for (const [name, amount] of from) {
    const before = into.get(name)
    into.set(name, before ? addAmounts(before, amount) : amount)
  }
}

function raiseAll(into: Map<string, Amount>, to: ReadonlyMap<string, Amount>): void {
  for (const [name, amount] of to) {
    const before = into.get(name)
    if (!before || compareAmounts(before, amount) < 0) into.set(name, amount)
  }
}
