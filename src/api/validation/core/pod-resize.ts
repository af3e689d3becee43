/** Validates the resize subresource (KEP-1287). CPU, memory and the size of memory-backed volumes may change, but the QoS class may not. */
import type { Container, Pod, ResourceRequirements, Volume } from '../../types/core-v1.js'
import { qosClassOf } from '../../pods/qos.js'
import { amountOf, sameQuantity } from '../../resource-usage/amount.js'
import { sameJson } from '../../same-json.js'
import type { FieldErrors } from '../field-errors.js'
import { isHugePages } from '../resources.js'

type Amounts = Readonly<Record<string, string>>
const resizable = ['cpu', 'memory'] as const

export function validatePodResize(errors: FieldErrors, pod: Pod, old: Pod): void {
  if (qosClassOf(pod) !== (old.status?.qosClass ?? qosClassOf(old)))
    errors.invalid('spec', pod.status?.qosClass ?? '', 'Pod QOS Class may not change as a result of resizing')
  const [now, before] = [pod.spec?.resources, old.spec?.resources]
  const hasPodLevel = hasAmounts(now) || hasAmounts(before)
  if (hasPodLevel) validatePodLevel(errors, now, before)
  if (!sameOrder(errors, pod, old)) return
  const pairs = containerPairs(pod, old)
  for (const { path, isInit, next, container } of pairs) {
    validateRemoved(errors, `${path}.resources`, next.resources, container.resources)
    const restarts = next.resizePolicy?.some(({ restartPolicy }) => restartPolicy === 'RestartContainer')
    if (isInit && next.restartPolicy !== 'Always' && restarts && !sameJson(next.resources, container.resources))
      errors.forbidden(path, 'non-sidecar init containers with a resize policy of RestartContainer cannot be resized')
  }
  const [volumes = [], oldVolumes = []] = [pod.spec?.volumes, old.spec?.volumes]
  if (volumes.length === oldVolumes.length) validateSizeLimits(errors, volumes, oldVolumes)
  // Upstream looks for changes to other fields only in a resize that is otherwise valid.
  if (errors.count > 0) return
  for (const { path, isInit, next, container } of pairs) {
    if (sameJson(withOldAmounts(next, container), container)) continue
    if (isInit) errors.forbidden(path, 'only cpu and memory resources for init or sidecar containers are mutable')
    else errors.forbidden('spec', 'only cpu and memory resources are mutable')
  }
  validateSameVolumes(errors, volumes, oldVolumes)
  if (errors.count === 0 && !hasPodLevel && !sameJson(now, before)) errors.forbidden('spec', 'only cpu and memory resources are mutable')
}

interface ContainerPair {
  readonly path: string
  readonly isInit: boolean
  readonly container: Container
  readonly next: Container
}

/** Returns each container before and after the resize. Both pods must have the same containers. */
function containerPairs(pod: Pod, old: Pod): ContainerPair[] {
  return (['containers', 'initContainers'] as const).flatMap((kind) =>
    (old.spec?.[kind] ?? []).map((container, i) => ({
      path: `spec.${kind}[${i}]`,
      isInit: kind === 'initContainers',
      container,
      next: pod.spec?.[kind]?.[i] ?? container,
    })),
  )
}

/** The size limit of a memory-backed emptyDir may be added, changed or removed. */
function validateSizeLimits(errors: FieldErrors, volumes: readonly Volume[], oldVolumes: readonly Volume[]): void {
  for (const [i, { name, emptyDir }] of volumes.entries()) {
    const old = oldVolumes[i]
    if (!emptyDir || !old?.emptyDir || name !== old.name || emptyDir.medium === 'Memory') continue
    if (!sameQuantity(emptyDir.sizeLimit, old.emptyDir.sizeLimit))
      errors.forbidden(`spec.volumes[${i}].emptyDir.sizeLimit`, 'sizeLimit is only mutable for memory-backed emptyDir volumes')
  }
}

function validateSameVolumes(errors: FieldErrors, volumes: readonly Volume[], oldVolumes: readonly Volume[]): void {
  if (volumes.length !== oldVolumes.length) return errors.forbidden('spec.volumes', 'volumes may not be added or removed on resize')
  for (const [i, old] of oldVolumes.entries()) {
    const volume = volumes[i]
    if (volume?.name !== old.name) errors.forbidden(`spec.volumes[${i}].name`, 'volumes may not be renamed or reordered on resize')
    else if (!sameJson(withoutSizeLimit(volume), withoutSizeLimit(old)))
      errors.forbidden(`spec.volumes[${i}]`, 'only sizeLimit of memory-backed emptyDir volumes is mutable on resize')
  }
}

function withoutSizeLimit(volume: Volume): Volume {
  return volume.emptyDir ? { ...volume, emptyDir: { ...volume.emptyDir, sizeLimit: undefined } } : volume
}

/** Validates a resize of pod-level resources (KEP-5419). */
function validatePodLevel(errors: FieldErrors, now: ResourceRequirements | undefined, before: ResourceRequirements | undefined): void {
  if (before && !now) return errors.forbidden('spec.resources', 'pod-level resources cannot be removed')
  validateRemoved(errors, 'spec.resources', now, before)
  const others = ({ requests, limits, claims = [] }: ResourceRequirements = {}) => [
    withoutResizable(requests),
    withoutResizable(limits),
    claims,
  ]
  if (!sameJson(others(now), others(before))) errors.forbidden('spec', 'only cpu and memory resources are mutable at pod-level')
}

/** Ignores the names that are invalid at the pod level, because they have their own errors. */
function hasAmounts({ requests, limits }: ResourceRequirements = {}): boolean {
  const isPodLevel = (name: string): boolean => name === 'cpu' || name === 'memory' || isHugePages(name)
  return Object.keys({ ...requests, ...limits }).some(isPodLevel) || limits?.['swap'] !== undefined
}

const withoutResizable = (amounts: Amounts | undefined) =>
  Object.fromEntries(Object.entries(amounts ?? {}).filter(([name]) => !resizable.includes(name as 'cpu')))

/** A resize cannot add, remove, rename or reorder containers. */
function sameOrder(errors: FieldErrors, pod: Pod, old: Pod): boolean {
  const before = errors.count
  for (const kind of ['containers', 'initContainers'] as const) {
    const [now, had] = [pod.spec?.[kind] ?? [], old.spec?.[kind] ?? []]
    if (now.length !== had.length) errors.forbidden(`spec.${kind}`, 'containers may not be added or removed on resize')
    else
      for (const [i, { name }] of had.entries())
        if (now[i]?.name !== name) errors.forbidden(`spec.${kind}[${i}].name`, 'containers may not be renamed or reordered on resize')
  }
  return errors.count === before
}

function validateRemoved(
  errors: FieldErrors,
  path: string,
  now: ResourceRequirements | undefined,
  before: ResourceRequirements | undefined,
): void {
  for (const kind of ['requests', 'limits'] as const)
    if (Object.keys(before?.[kind] ?? {}).some((name) => now?.[kind]?.[name] === undefined))
      errors.forbidden(`${path}.${kind}`, `resource ${kind} cannot be removed`)
}

/** Returns the container with its old CPU and memory. */
function withOldAmounts(now: Container, before: Container): Container {
  const merge = (given: Amounts | undefined, old: Amounts | undefined): Amounts | undefined => {
    if (!old) {
      const rest = Object.entries(given ?? {}).filter(([name]) => !resizable.includes(name as 'cpu'))
      return rest.length > 0 ? Object.fromEntries(rest) : undefined
    }
    const merged: Record<string, string> = {}
    for (const [name, value] of Object.entries(given ?? {})) {
      if (resizable.includes(name as 'cpu')) continue
      const same = old[name] !== undefined && amountOf(old[name]).nanos === amountOf(value).nanos
      merged[name] = same ? (old[name] as string) : value
    }
    for (const name of resizable) if (old[name] !== undefined) merged[name] = old[name]
    return merged
  }
  const { limits, requests, claims } = now.resources ?? {}
  const [newLimits, newRequests] = [merge(limits, before.resources?.limits), merge(requests, before.resources?.requests)]
  const resources = {
    ...(newLimits ? { limits: newLimits } : {}),
    ...(newRequests ? { requests: newRequests } : {}),
    ...(claims ? { claims } : {}),
  } as ResourceRequirements
  return { ...now, resources }
}
