/** Validates updates to a pod's spec, which is mostly immutable. */
import type { Affinity, Container, NodeSelectorTerm, PodSpec, Toleration } from '../../types/core-v1.js'
import { sameJson } from '../../same-json.js'
import type { FieldErrors } from '../field-errors.js'
import { validateTolerations } from './scheduling-rules.js'

const int32Max = 2 ** 31 - 1

export function validatePodUpdate(errors: FieldErrors, spec: PodSpec, old: PodSpec): void {
  for (const kind of ['containers', 'initContainers'] as const)
    if (!containersUpdate(errors, `spec.${kind}`, spec[kind] ?? [], old[kind] ?? [])) return
  if (!deadlineUpdate(errors, spec.activeDeadlineSeconds, old.activeDeadlineSeconds)) return
  tolerationsUpdate(errors, 'spec.tolerations', spec.tolerations ?? [], old.tolerations ?? [])
  const gates = new Set((old.schedulingGates ?? []).map(({ name }) => name))
  // If a gate is listed twice, the error names its last index.
  for (const [name, i] of new Map((spec.schedulingGates ?? []).map((gate, place) => [gate.name, place])))
    if (!gates.has(name))
      errors.forbidden(`spec.schedulingGates[${i}].name`, `only deletion is allowed, but found new scheduling gate '${name}'`)
  const masked = maskMutable(errors, spec, old)
  if (!sameJson(masked, old))
    errors.forbidden(
      'spec',
      'pod updates may not change fields other than `spec.containers[*].image`,`spec.initContainers[*].image`,`spec.activeDeadlineSeconds`,`spec.tolerations` (only additions to existing tolerations),`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative),`spec.schedulingGates` (only deletions of existing scheduling gates),`spec.nodeSelector` (only additions, and only while the pod has scheduling gates),`spec.affinity.nodeAffinity` (only while the pod has scheduling gates)',
    )
}

/** Returns false if the number of containers changed, which prevents the other comparisons. */
function containersUpdate(errors: FieldErrors, path: string, now: readonly Container[], before: readonly Container[]): boolean {
  if (now.length !== before.length) {
    errors.forbidden(path, 'pod updates may not add or remove containers')
    return false
  }
  return true
}

/** activeDeadlineSeconds may be set or decreased, but not increased or removed. */
function deadlineUpdate(errors: FieldErrors, now: number | undefined, before: number | undefined): boolean {
  const path = 'spec.activeDeadlineSeconds'
  if (now === undefined) {
    if (before !== undefined) errors.invalid(path, null, 'must not update from a positive integer to nil value')
    return true
  }
  if (now < 0 || now > int32Max) errors.invalid(path, now, `must be between 0 and ${int32Max}, inclusive`)
  else if (before !== undefined && now > before) errors.invalid(path, now, 'must be less than or equal to previous value')
  else return true
  return false
}

/** Tolerations may be added. In an existing one, only tolerationSeconds may change. */
function tolerationsUpdate(errors: FieldErrors, path: string, now: readonly Toleration[], before: readonly Toleration[]): void {
  const identity = ({ key, operator, value, effect }: Toleration) => JSON.stringify([key, operator, value, effect])
  const present = new Set(now.map(identity))
  const kept = before.every((old) => present.has(identity(old)))
  if (!kept) return errors.forbidden(path, 'existing toleration can not be modified except its tolerationSeconds')
  validateTolerations(errors, path, now)
}

/** Returns the new spec with every mutable field reset to its old value. */
function maskMutable(errors: FieldErrors, spec: PodSpec, old: PodSpec): PodSpec {
  const images = (containers: readonly Container[] | undefined, before: readonly Container[] | undefined) =>
    containers?.map((container, index) => ({ ...container, image: before?.[index]?.image }) as Container)
  const { activeDeadlineSeconds, tolerations, schedulingGates, terminationGracePeriodSeconds } = old
  const fixesGracePeriod = (terminationGracePeriodSeconds ?? 0) < 0 && spec.terminationGracePeriodSeconds === 1
  return {
    ...spec,
    containers: images(spec.containers, old.containers) ?? [],
    ...(spec.initContainers ? { initContainers: images(spec.initContainers, old.initContainers) ?? [] } : {}),
    ...({ activeDeadlineSeconds, tolerations, schedulingGates } as Partial<PodSpec>),
    ...(fixesGracePeriod ? ({ terminationGracePeriodSeconds } as Partial<PodSpec>) : {}),
    ...((schedulingGates?.length ?? 0) > 0 ? gatedMask(errors, spec, old) : {}),
  }
}

/** While a pod has scheduling gates, its node selector and node affinity may be narrowed (KEP-3838). */
function gatedMask(errors: FieldErrors, spec: PodSpec, old: PodSpec): Partial<PodSpec> {
  for (const [key, value] of Object.entries(old.nodeSelector ?? {}))
    if (spec.nodeSelector?.[key] !== value) {
      errors.invalid('spec.nodeSelector', spec.nodeSelector, 'only additions to spec.nodeSelector are allowed (no mutations or deletions)')
      break
    }
  const path = 'spec.affinity.nodeAffinity'
  const required = (affinity: Affinity | undefined) =>
    affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms
  const [now, before] = [required(spec.affinity), required(old.affinity)]
  if (before && before.length > 0 && !sameJson(now, before)) {
    const at = `${path}.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms`
    if (now?.length !== before.length) errors.invalid(at, now, 'no additions/deletions to non-empty NodeSelectorTerms list are allowed')
    else
      for (const [i, term] of before.entries())
        if (!narrows(now[i] ?? {}, term)) errors.invalid(`${at}[${i}]`, now[i], 'only additions are allowed (no mutations or deletions)')
  }
  if (sameJson(spec.affinity?.nodeAffinity, old.affinity?.nodeAffinity)) return { nodeSelector: old.nodeSelector } as Partial<PodSpec>
  const { nodeAffinity: _, ...rest } = spec.affinity ?? {}
  const affinity = old.affinity?.nodeAffinity ? { ...rest, nodeAffinity: old.affinity.nodeAffinity } : rest
  const isEmpty = Object.keys(affinity).length === 0 && !old.affinity
  return { nodeSelector: old.nodeSelector, affinity: isEmpty ? undefined : affinity } as Partial<PodSpec>
}

/** Returns whether a term has only gained requirements. */
function narrows(now: NodeSelectorTerm, before: NodeSelectorTerm): boolean {
  const count = ({ matchExpressions = [], matchFields = [] }: NodeSelectorTerm) => matchExpressions.length + matchFields.length
  // An empty term matches no node, so adding a requirement would widen it.
  if (count(before) === 0 && count(now) > 0) return false
  // Old requirements stay where they are; added ones come after them.
  const keeps = (all: readonly unknown[] = [], old: readonly unknown[] = []) => old.every((one, i) => sameJson(all[i], one))
  return keeps(now.matchExpressions, before.matchExpressions) && keeps(now.matchFields, before.matchFields)
}
