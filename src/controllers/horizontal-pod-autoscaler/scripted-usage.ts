/** Distinguishes the usage that a user scripted from the default of a simulated pod, which says nothing about the load in a copy's source. */
import { initAndRegularContainers } from '../../api/pods/containers.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import { isQuantity, quantityMilliValue } from '../../api/quantity.js'
import type { MetricSpec, MetricStatus } from '../../api/types/autoscaling-v2.js'
import type { Pod } from '../../api/types/core-v1.js'
import { simulationPrefix } from '../../api/well-known.js'

/** Allows for the rounding of samples. */
const measuredShareMin = 0.9

/** Returns the amounts, in milli-units, with which the pod's annotations set the usage that the metric reads. */
export function scriptedUsage({ metadata, spec }: Pod, { resource, containerResource }: MetricSpec | MetricStatus): number[] {
  const name = (resource ?? containerResource)?.name
  if (name === undefined) return []
  const all = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].map((container) => container.name)
  const containers = containerResource ? [containerResource.container] : all
  const keys = [name, ...containers.map((container) => `${container}.${name}`)]
  const values = keys.map((key) => metadata.annotations?.[simulationPrefix + key]?.trim() ?? '')
  return values.filter((value) => isQuantity(value)).map((value) => quantityMilliValue(value))
}

/** Returns the lowest limit, in milli-units, that can hold a container of the pod below its scripted usage. */
function lowestLimit({ spec }: Pod, { resource, containerResource }: MetricStatus): number {
  const name = (resource ?? containerResource)?.name ?? ''
  const containers = initAndRegularContainers(spec)
  const shareOfPod = quantityMilliValue(spec?.resources?.limits?.[name]) / containers.length
  return Math.min(...[shareOfPod, ...containers.map(({ resources }) => quantityMilliValue(resources?.limits?.[name]))].filter(Boolean))
}

/** Returns whether the metric has measured the default usage of one of the pods. */
export function measuredDefaultUsage(metric: MetricStatus, pods: readonly Pod[]): boolean {
  const measured = (metric.resource ?? metric.containerResource)?.current
  if (!measured) return false
  const amounts = pods
    .filter((pod) => !pod.metadata.deletionTimestamp && !isPodFinished(pod))
    .map((pod) => scriptedUsage(pod, metric).map((amount) => Math.min(amount, lowestLimit(pod, metric))))
  if (amounts.some((each) => each.length === 0)) return true
  // A container reads its annotations when it starts, so one that was annotated later still has the default usage.
  return amounts.flat().every((amount) => quantityMilliValue(measured.averageValue) < amount * measuredShareMin)
}
