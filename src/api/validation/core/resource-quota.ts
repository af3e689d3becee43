/** ResourceQuotas (core/v1): scopes and the resources that they can count. */
import { memoized } from '../../../base/memoized.js'
import type { ResourceQuota, ResourceQuotaSpec } from '../../types/core-v1.js'
import { amountOf, compareAmounts, sameQuantity } from '../../resource-usage/amount.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { validateAmount, isQuotaResource, validateQuotaResourceName } from '../resources.js'

type Amounts = Readonly<Record<string, string>> | undefined

const scopes = new Set([
  'BestEffort',
  'CrossNamespacePodAffinity',
  'NotBestEffort',
  'NotTerminating',
  'PriorityClass',
  'Terminating',
  'VolumeAttributesClass',
])
const byExistence = new Set(['BestEffort', 'CrossNamespacePodAffinity', 'NotBestEffort', 'NotTerminating', 'Terminating'])
const exclusive = [
  ['BestEffort', 'NotBestEffort'],
  ['NotTerminating', 'Terminating'],
] as const
const podCompute = new Set(['cpu', 'memory', 'pods', 'requests.cpu', 'requests.memory', 'limits.cpu', 'limits.memory'])

function scopeCounts(scope: string, name: string): boolean {
  if (!isQuotaResource(name) || !scopes.has(scope)) return true
  if (scope === 'BestEffort') return name === 'pods'
  if (scope === 'VolumeAttributesClass') return name === 'persistentvolumeclaims' || name === 'requests.storage'
  return podCompute.has(name)
}

/** A value that one of the `stored` lists already has is not validated again. */
function validateAmounts(errors: FieldErrors, path: string, amounts: Amounts, ...stored: readonly Amounts[]): void {
  for (const name in amounts) {
    validateQuotaResourceName(errors, `${path}[${name}]`, name)
    if (!stored.some((list) => sameQuantity(list?.[name], amounts[name])))
      validateAmount(errors, `${path}[${name}]`, name, amounts[name] ?? '')
  }
}

function validateSpec(errors: FieldErrors, spec: ResourceQuotaSpec, old?: ResourceQuotaSpec): void {
  validateAmounts(errors, 'spec.hard', spec.hard, old?.hard)
  const names = Object.keys(spec.hard ?? {})
  // An unknown scope behaves like any other unknown one, so each answer is computed once.
  const hasUncounted = memoized((scope) => names.some((name) => !scopeCounts(scope, name)))
  const isMisapplied = (scope: string) => hasUncounted(scopes.has(scope) ? scope : '')
  for (const scope of spec.scopes ?? []) {
    if (!scopes.has(scope)) errors.invalid('spec.scopes', spec.scopes, 'unsupported scope')
    if (isMisapplied(scope)) errors.invalid('spec.scopes', spec.scopes, 'unsupported scope applied to resource')
  }
  validateConflict(errors, 'spec.scopes', spec.scopes ?? [])
  const path = 'spec.scopeSelector.matchExpressions'
  const expressions = spec.scopeSelector?.matchExpressions ?? []
  for (const { scopeName = '', operator, values = [] } of expressions) {
    if (!scopes.has(scopeName)) errors.invalid(`${path}.scopeName`, scopeName, 'unsupported scope')
    if (isMisapplied(scopeName)) errors.invalid(path, spec.scopeSelector, 'unsupported scope applied to resource')
    if (byExistence.has(scopeName) && operator !== 'Exists')
      errors.invalid(`${path}.operator`, operator ?? '', `must be 'Exists' when scope is ${scopeName}`)
    if (operator === 'In' || operator === 'NotIn') {
      if (values.length === 0)
        errors.required(`${path}.values`, "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector")
    } else if (operator === 'Exists' || operator === 'DoesNotExist') {
      if (values.length > 0)
        errors.invalid(`${path}.values`, values, "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector")
    } else errors.invalid(`${path}.operator`, operator ?? '', 'not a valid selector operator')
  }
  validateConflict(
    errors,
    path,
    expressions.map(({ scopeName }) => scopeName),
  )
}

function validateConflict(errors: FieldErrors, path: string, given: readonly string[]): void {
  for (const pair of exclusive) if (pair.every((scope) => given.includes(scope))) errors.invalid(path, given, 'conflicting scopes')
}

/** Warns if a requests quota exceeds the limits quota, because it could never be fully used. */
function orderWarnings(hard: Amounts = {}): string[] {
  return ['cpu', 'memory', 'storage', 'ephemeral-storage'].flatMap((name) => {
    // CPU and memory may omit the "requests." prefix.
    const requests = [`requests.${name}`, ...(podCompute.has(name) ? [name] : [])].find((one) => hard[one] !== undefined)
    const [request, limit] = [hard[requests ?? ''], hard[`limits.${name}`]]
    if (request === undefined || limit === undefined || compareAmounts(amountOf(request), amountOf(limit)) <= 0) return []
    return [`ResourceQuota ${requests} (${request}) should be less than limits.${name} (${limit})`]
  })
}

export const resourceQuotaRules: KindRules<ResourceQuota> = {
  create: (errors, { spec }) => validateSpec(errors, spec ?? {}),
  update(errors, { spec = {} }, { spec: old = {} }) {
    validateSpec(errors, spec, old)
    const [now, before] = [new Set(spec.scopes), new Set(old.scopes)]
    if (now.size !== before.size || [...now].some((scope) => !before.has(scope)))
      errors.invalid('spec.scopes', spec.scopes ?? [], immutable)
  },
  status(errors, { status }, old) {
    validateAmounts(errors, 'status.hard', status?.hard, old.status?.hard, old.spec?.hard)
    validateAmounts(errors, 'status.used', status?.used, old.status?.used)
  },
  warnings: ({ spec }, old) => (old ? [] : orderWarnings(spec?.hard)),
}
