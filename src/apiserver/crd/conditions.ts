/** Computes the accepted names and conditions of a CRD, like upstream's naming and establishing controllers. */
import { sameJson } from '../../api/same-json.js'
import type {
  CustomResourceDefinition,
  CustomResourceDefinitionCondition,
  CustomResourceDefinitionNames,
} from '../../api/types/apiextensions-v1.js'
import { timestamp } from '../../base/clock.js'
import { approvalOf, isProtectedGroup } from '../registry/apiextensions/approval.js'

type Condition = CustomResourceDefinitionCondition
type Status = NonNullable<CustomResourceDefinition['status']>

export function isTrue(definition: CustomResourceDefinition, type: string): boolean {
  return definition.status?.conditions?.some((condition) => condition.type === type && condition.status === 'True') ?? false
}

/** Returns the desired status. `taken` holds the accepted names of the other CRDs in the group. */
export function wantedStatus(definition: CustomResourceDefinition, taken: readonly CustomResourceDefinitionNames[], nowMs: number): Status {
  const approval = approvalCondition(definition)
  const before = definition.status?.conditions ?? []
  let conditions = approval ? withCondition(before, approval, nowMs) : before
  // Removing a conflicting name also makes the two equal, and the condition must then be cleared.
  if (isTrue(definition, 'NamesAccepted') && sameJson(definition.spec.names, definition.status?.acceptedNames))
    return { ...definition.status, conditions: [...conditions] } as Status
  const { names, conflict } = acceptNames(definition, taken)
  const accepted: Condition = conflict
    ? { type: 'NamesAccepted', status: 'False', reason: conflict.reason, message: conflict.message }
    : { type: 'NamesAccepted', status: 'True', reason: 'NoConflicts', message: 'no conflicts found' }
  // An established CRD stays established, so that its objects remain reachable.
  const established: Condition =
    isTrue(definition, 'Established') || !conflict
      ? { type: 'Established', status: 'True', reason: 'InitialNamesAccepted', message: 'the initial names have been accepted' }
      : { type: 'Established', status: 'False', reason: 'NotAccepted', message: 'not all names are accepted' }
  for (const condition of [accepted, established]) conditions = withCondition(conditions, condition, nowMs)
  return { ...definition.status, acceptedNames: names, conditions: [...conditions] }
}

export function withCondition(conditions: readonly Condition[], wanted: Condition, nowMs: number): Condition[] {
  const found = conditions.find(({ type }) => type === wanted.type)
  const lastTransitionTime = found?.status === wanted.status ? (found.lastTransitionTime ?? timestamp(nowMs)) : timestamp(nowMs)
  const next = { ...wanted, lastTransitionTime }
  return found ? conditions.map((condition) => (condition === found ? next : condition)) : [...conditions, next]
}

interface Acceptance {
  readonly names: CustomResourceDefinitionNames
  readonly conflict?: { readonly reason: string; readonly message: string }
}

function acceptNames(definition: CustomResourceDefinition, others: readonly CustomResourceDefinitionNames[]): Acceptance {
  const { names: wanted } = definition.spec
  const had = definition.status?.acceptedNames
  const resources = new Set<string>()
  const kinds = new Set<string>()
  for (const { plural, singular, shortNames = [], kind, listKind } of others) {
    for (const name of [plural, singular, ...shortNames]) if (name) resources.add(name)
    for (const each of [kind, listKind]) if (each) kinds.add(each)
  }
  let conflict: Acceptance['conflict']
  const accept = (reason: string, asked: string | undefined, before: string | undefined, used: ReadonlySet<string>) => {
    if (asked === undefined || asked === before || !used.has(asked)) return asked
    conflict = { reason, message: `${JSON.stringify(asked)} is already in use` }
    return before
  }
  const plural = accept('PluralConflict', wanted.plural, had?.plural, resources) ?? ''
  const singular = accept('SingularConflict', wanted.singular, had?.singular, resources)
  const taken = (wanted.shortNames ?? []).filter((name) => !had?.shortNames?.includes(name) && resources.has(name))
  if (taken.length > 0) {
    const each = taken.map((name) => `${JSON.stringify(name)} is already in use`)
    conflict = { reason: 'ShortNamesConflict', message: each.length > 1 ? `[${each.join(', ')}]` : (each[0] as string) }
  }
  const shortNames = taken.length > 0 ? had?.shortNames : wanted.shortNames
  const kind = accept('KindConflict', wanted.kind, had?.kind, kinds) ?? ''
  const listKind = accept('ListKindConflict', wanted.listKind, had?.listKind, kinds)
  const names: CustomResourceDefinitionNames = {
    plural,
    ...(singular ? { singular } : {}),
    ...(shortNames?.length ? { shortNames } : {}),
    kind,
    ...(listKind ? { listKind } : {}),
    ...(wanted.categories?.length ? { categories: wanted.categories } : {}),
  }
  return conflict ? { names, conflict } : { names }
}

const approvalReasons = { missing: 'Missing', unapproved: 'Unapproved', approved: 'Approved', invalid: 'Invalid' } as const

function approvalCondition({ spec, metadata }: CustomResourceDefinition): Condition | undefined {
  if (!isProtectedGroup(spec.group)) return undefined
  const { state, reason: message } = approvalOf(metadata)
  const status = state === 'approved' ? 'True' : 'False'
  return { type: 'KubernetesAPIApprovalPolicyConformant', status, reason: `${approvalReasons[state]}Annotation`, message }
}
