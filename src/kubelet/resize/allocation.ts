import { initAndRegularContainers } from '../../api/pods/containers.js'
import type { Container, Pod, ResourceRequirements, Volume } from '../../api/types/core-v1.js'
import { amountOf } from '../../api/resource-usage/amount.js'

/**
 * The resources assigned to each container, by name, to each memory-backed volume and to the pod as a whole. They differ from the spec
 * during an in-place resize (KEP-1287, KEP-5419).
 */
export type Allocation = ReadonlyMap<string, ResourceRequirements>

/** The key for pod-level resources. No container has an empty name. */
export const wholePod = ''
const nothing: ResourceRequirements = {}

/** Returns the key of a volume, whose sizeLimit counts as a memory limit. No container name has a colon. */
function volumeKey({ name }: Volume): string {
  return `volume:${name}`
}

const resizable = ['cpu', 'memory'] as const
export type Resizable = (typeof resizable)[number]

/** Includes init containers (InPlacePodVerticalScalingInitContainers). */
export function resizableContainers({ spec }: Pod): Container[] {
  return initAndRegularContainers(spec)
}

export function allocationInSpec(pod: Pod): Map<string, ResourceRequirements> {
  const given = new Map(resizableContainers(pod).map(({ name, resources }) => [name, resources ?? nothing]))
  for (const volume of pod.spec?.volumes ?? []) {
    const { medium, sizeLimit } = volume.emptyDir ?? {}
    if (medium === 'Memory') given.set(volumeKey(volume), sizeLimit === undefined ? nothing : { limits: { memory: sizeLimit } })
  }
  return given.set(wholePod, pod.spec?.resources ?? nothing)
}

/** Returns the allocation in the pod's status if it differs from the spec, which reveals a resize from before a kubelet restart. */
export function allocationInStatus(pod: Pod): Map<string, ResourceRequirements> | undefined {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {}
  const statuses = [...initContainerStatuses, ...containerStatuses].filter(({ resources }) => resources)
  if (statuses.length === 0 && !pod.spec?.resources) return undefined
  const given = allocationInSpec(pod)
  let differs = false
  const { resources: whole } = pod.status ?? {}
  if (pod.spec?.resources && whole && changedResources(whole, pod.spec.resources).length > 0) {
    given.set(wholePod, whole)
    differs = true
  }
  for (const { name, state, resources, allocatedResources } of statuses) {
    const wanted = given.get(name)
    if (!wanted || !state?.running) continue
    const had = { ...wanted, ...resources, ...(allocatedResources ? { requests: allocatedResources } : {}) }
    if (changedResources(had, wanted).length === 0) continue
    given.set(name, had)
    differs = true
  }
  return differs ? given : undefined
}

/** Returns the resources whose requests or limits differ. Quantities are compared by value, so "1" equals "1000m". */
export function changedResources(a: ResourceRequirements = {}, b: ResourceRequirements = {}): Resizable[] {
  if (a === b) return []
  const differs = (side: 'requests' | 'limits', name: Resizable) => {
    const [one, other] = [a[side]?.[name], b[side]?.[name]]
    return one !== other && amountOf(one).nanos !== amountOf(other).nanos
  }
  return resizable.filter((name) => differs('requests', name) || differs('limits', name))
}

export function isSame(a: Allocation, b: Allocation): boolean {
  return [...a].every(([name, resources]) => changedResources(resources, b.get(name)).length === 0)
}

/** Returns the pod with the given resources in its spec. Containers in `restarting` get the restart policy Always. */
export function withAllocation(pod: Pod, given: Allocation, restarting: ReadonlyMap<string, unknown>): Pod {
  const of = (containers: readonly Container[]) =>
    containers.map((container) => {
      const resources = given.get(container.name)
      const policy = restarting.has(container.name) ? { restartPolicy: 'Always' as const } : {}
      return resources ? { ...container, resources, ...policy } : container
    })
  const { spec } = pod
  if (!spec) return pod
  const inits = spec.initContainers ? { initContainers: of(spec.initContainers) } : {}
  const whole = spec.resources ? { resources: given.get(wholePod) ?? spec.resources } : {}
  const volumes = spec.volumes?.map((volume) => {
    const resources = given.get(volumeKey(volume))
    return resources ? { ...volume, emptyDir: { ...volume.emptyDir, sizeLimit: resources.limits?.memory } } : volume
  })
  return { ...pod, spec: { ...spec, ...inits, ...whole, ...(volumes ? { volumes } : {}), containers: of(spec.containers) } }
}
