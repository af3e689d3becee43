import type { KubeObject } from '../../api/object.js'
import type { ClusterRole, PolicyRule, RoleBinding, Subject } from '../../api/types/rbac-v1.js'
import { uncovered } from '../authz/rbac/covers.js'
import { sameJson } from '../../api/same-json.js'

/**
 * Repairs the default roles and bindings at startup, so that components keep their permissions after an upgrade or a mistake. User
 * additions are preserved. Objects with the annotation rbac.authorization.kubernetes.io/autoupdate: "false" are skipped.
 */
const autoUpdate = 'rbac.authorization.kubernetes.io/autoupdate'

export function reconcileRole(existing: KubeObject, wanted: KubeObject): KubeObject | undefined {
  if (existing.metadata.annotations?.[autoUpdate] === 'false') return undefined
  const role = existing as ClusterRole
  const target = wanted as ClusterRole
  // The aggregation controller manages the rules of an aggregated role.
  const missing = target.aggregationRule ? [] : missingRules(role.rules ?? [], target.rules ?? [])
  const selectors = target.aggregationRule?.clusterRoleSelectors ?? []
  const has = role.aggregationRule?.clusterRoleSelectors ?? []
  const missingSelectors = selectors.filter((selector) => !has.some((known) => sameJson(known, selector)))
  const metadata = withMissingMetadata(existing, wanted)
  if (missing.length === 0 && missingSelectors.length === 0 && !metadata) return undefined
  return {
    ...role,
    ...(metadata ? { metadata } : {}),
    ...(missing.length > 0 ? { rules: [...(role.rules ?? []), ...missing] } : {}),
    ...(missingSelectors.length > 0 ? { aggregationRule: { clusterRoleSelectors: [...has, ...missingSelectors] } } : {}),
  } as ClusterRole
}

/** Returns a wanted rule as it is if it is entirely missing, and otherwise its missing permissions. */
function missingRules(rules: readonly PolicyRule[], wanted: readonly PolicyRule[]): PolicyRule[] {
  return wanted.flatMap((rule) => {
    const missing = uncovered(rules, [rule])
    return missing.length === uncovered([], [rule]).length ? (missing.length > 0 ? [rule] : []) : missing
  })
}

export function reconcileBinding(existing: KubeObject, wanted: KubeObject): KubeObject | 'recreate' | undefined {
  if (existing.metadata.annotations?.[autoUpdate] === 'false') return undefined
  const binding = existing as RoleBinding
  const target = wanted as RoleBinding
  // roleRef is immutable.
  if (!sameJson(binding.roleRef, target.roleRef)) return 'recreate'
  const same = (a: Subject, b: Subject) => a.kind === b.kind && a.name === b.name && (a.namespace ?? '') === (b.namespace ?? '')
  const missing = (target.subjects ?? []).filter((subject) => !binding.subjects?.some((known) => same(known, subject)))
  const metadata = withMissingMetadata(existing, wanted)
  if (missing.length === 0 && !metadata) return undefined
  const next: RoleBinding = { ...binding, ...(metadata ? { metadata } : {}), subjects: [...(binding.subjects ?? []), ...missing] }
  return next
}

/** Restores the spec of a FlowSchema or PriorityLevelConfiguration whose autoupdate-spec annotation is true. */
export function reconcileSpec(existing: KubeObject, wanted: KubeObject): KubeObject | undefined {
  if (existing.metadata.annotations?.['apf.kubernetes.io/autoupdate-spec'] !== 'true') return undefined
  const spec = (object: KubeObject) => (object as { spec?: unknown }).spec
  return contains(spec(existing), spec(wanted)) ? undefined : ({ ...existing, spec: spec(wanted) } as KubeObject)
}

/** Returns true if `actual` contains everything in `wanted`. This ignores defaulted fields. */
function contains(actual: unknown, wanted: unknown): boolean {
  if (Array.isArray(wanted))
    return Array.isArray(actual) && actual.length === wanted.length && wanted.every((item, index) => contains(actual[index], item))
  if (typeof wanted !== 'object' || wanted === null) return actual === wanted
  if (typeof actual !== 'object' || actual === null) return false
  const fields = actual as Record<string, unknown>
  return Object.entries(wanted).every(([key, value]) => contains(fields[key], value))
}

/** Returns the metadata with any missing labels and annotations added, or undefined if none is missing. */
function withMissingMetadata(existing: KubeObject, wanted: KubeObject): KubeObject['metadata'] | undefined {
  const merged = (field: 'labels' | 'annotations') => ({ ...wanted.metadata[field], ...existing.metadata[field] })
  const [labels, annotations] = [merged('labels'), merged('annotations')]
  if (sameJson(labels, existing.metadata.labels ?? {}) && sameJson(annotations, existing.metadata.annotations ?? {})) return undefined
  return { ...existing.metadata, labels, annotations }
}
