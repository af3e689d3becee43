/** Validates the resize subresource (KEP-1287). CPU and memory may change, but the QoS class may not. */
import type { Container, Pod, ResourceRequirements } from '../../types/core-v1.js'
import { qosClassOf } from '../../pods/qos.js'
import { amountOf } from '../../resource-usage/amount.js'
import { sameJson } from '../../same-json.js'
import type { FieldErrors } from '../field-errors.js'

type Amounts = Readonly<Record<string, string>>
const resizable = ['cpu', 'memory'] as const

export function validatePodResize(errors: FieldErrors, pod: Pod, old: Pod): void {
  if (qosClassOf(pod) !== (old.status?.qosClass ?? qosClassOf(old)))
    errors.invalid('spec', pod.status?.qosClass ?? '', 'Pod QOS Class may not change as a result of resizing')
  const running = old.status?.containerStatuses?.find(({ state }) => state?.running)
  if (running && !running.resources) errors.forbidden('spec', 'Pod running on node without support for resize')
  const [now, before] = [pod.spec?.resources, old.spec?.resources]
  const hasPodLevel = hasAmounts(now) || hasAmounts(before)
  if (hasPodLevel) validatePodLevel(errors, now, before)
  if (!sameOrder(errors, pod, old)) return
  for (const kind of ['initContainers', 'containers'] as const)
    for (const [i, container] of (old.spec?.[kind] ?? []).entries()) {
      const next = pod.spec?.[kind]?.[i]
      if (!next) continue
      validateRemoved(errors, `spec.${kind}[${i}].resources`, next.resources, container.resources)
      // Upstream names the container only when it is an init container.
      if (!sameJson(withOldAmounts(next, container), container))
        errors.forbidden(kind === 'containers' ? 'spec' : `spec.${kind}[${i}]`, 'only cpu and memory resources are mutable')
      const runsOnce = kind === 'initContainers' && next.restartPolicy !== 'Always'
      if (runsOnce && next.resizePolicy?.some(({ restartPolicy }) => restartPolicy === 'RestartContainer') && !sameJson(next, container))
        errors.forbidden(`spec.${kind}[${i}]`, 'cannot resize a non-sidecar init container that has the resize policy RestartContainer')
    }
  if (errors.count === 0 && !hasPodLevel && !sameJson(now, before)) errors.forbidden('spec', 'only cpu and memory resources are mutable')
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

const hasAmounts = ({ requests, limits }: ResourceRequirements = {}) => Object.keys({ ...requests, ...limits }).length > 0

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
