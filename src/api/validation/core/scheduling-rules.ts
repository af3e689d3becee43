/** Validates a pod's affinity, tolerations and topology spread constraints (core/v1). */
import { repeatedIndexes } from '../../lists.js'
import type { Affinity, PodAffinity, PodAffinityTerm, Taint, Toleration, TopologySpreadConstraint } from '../../types/core-v1.js'
import type { LabelSelector } from '../../types/meta-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { labelValueErrors } from '../name-errors.js'
import { isLabelValue, mustBeLabel, mustBeQualified } from '../names.js'
import { validateLabelSelector, validateNodeSelector, validateNodeSelectorTerm, type SelectorOptions } from '../selectors.js'

const effects = new Set(['NoSchedule', 'PreferNoSchedule', 'NoExecute'])
/** These need the TaintTolerationComparisonOperators feature gate, which is off by default (KEP-5471). */
const comparisons = new Set(['Gt', 'Lt'])
const scheduleActions = new Set(['DoNotSchedule', 'ScheduleAnyway'])
const nodePolicies = new Set(['Honor', 'Ignore'])

export function validateAffinity(errors: FieldErrors, path: string, affinity: Affinity | undefined, options: SelectorOptions): void {
  if (!affinity) return
  const { nodeAffinity, podAffinity, podAntiAffinity } = affinity
  if (nodeAffinity) {
    const at = `${path}.nodeAffinity`
    const required = nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution
    if (required) validateNodeSelector(errors, `${at}.requiredDuringSchedulingIgnoredDuringExecution`, required, options)
    for (const [i, { weight = 0, preference }] of (nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
      const term = `${at}.preferredDuringSchedulingIgnoredDuringExecution[${i}]`
      validateWeight(errors, `${term}.weight`, weight)
      validateNodeSelectorTerm(errors, `${term}.preference`, preference ?? {}, { anyValue: true })
    }
  }
  if (podAffinity) validatePodAffinity(errors, `${path}.podAffinity`, podAffinity, options)
  if (podAntiAffinity) validatePodAffinity(errors, `${path}.podAntiAffinity`, podAntiAffinity, options)
}

function validateWeight(errors: FieldErrors, path: string, weight: number): void {
  if (weight <= 0 || weight > 100) errors.invalid(path, weight, 'must be in the range 1-100')
}

function validatePodAffinity(errors: FieldErrors, path: string, affinity: PodAffinity, options: SelectorOptions): void {
  for (const [i, term] of (affinity.requiredDuringSchedulingIgnoredDuringExecution ?? []).entries())
    validateAffinityTerm(errors, `${path}.requiredDuringSchedulingIgnoredDuringExecution[${i}]`, term, options)
  for (const [i, { weight = 0, podAffinityTerm }] of (affinity.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
    const at = `${path}.preferredDuringSchedulingIgnoredDuringExecution[${i}]`
    validateWeight(errors, `${at}.weight`, weight)
    validateAffinityTerm(errors, `${at}.podAffinityTerm`, podAffinityTerm ?? { topologyKey: '' }, options)
  }
}

function validateAffinityTerm(errors: FieldErrors, path: string, term: PodAffinityTerm, options: SelectorOptions): void {
  const { labelSelector, namespaceSelector, namespaces = [], topologyKey = '', matchLabelKeys = [], mismatchLabelKeys = [] } = term
  validateLabelSelector(errors, `${path}.labelSelector`, labelSelector, options)
  validateLabelSelector(errors, `${path}.namespaceSelector`, namespaceSelector, options)
  for (const namespace of namespaces) mustBeLabel(errors, `${path}.namespace`, namespace)
  validateMatchKeys(errors, path, matchLabelKeys, labelSelector)
  validateLabelKeys(errors, `${path}.mismatchLabelKeys`, mismatchLabelKeys, labelSelector)
  const mismatched = new Set(mismatchLabelKeys)
  for (const [i, key] of matchLabelKeys.entries())
    if (mismatched.has(key)) errors.invalid(`${path}.matchLabelKeys[${i}]`, key, 'exists in both matchLabelKeys and mismatchLabelKeys')
  if (topologyKey === '') errors.required(`${path}.topologyKey`, 'can not be empty')
  mustBeQualified(errors, `${path}.topologyKey`, topologyKey)
}

/** For a key that is also in the selector, upstream's error path omits "matchLabelKeys". */
function validateMatchKeys(errors: FieldErrors, path: string, keys: readonly string[], selector: LabelSelector | undefined): void {
  validateLabelKeys(errors, `${path}.matchLabelKeys`, keys, selector)
  if (keys.length === 0) return
  const selectedTwice = repeatedKeys(selector)
  // If a key is listed twice, the error names its last index.
  for (const [key, i] of new Map(keys.map((each, index) => [each, index])))
    if (selectedTwice.has(key)) errors.invalid(`${path}[${i}]`, key, 'exists in both matchLabelKeys and labelSelector')
}

function validateLabelKeys(errors: FieldErrors, path: string, keys: readonly string[], selector: LabelSelector | undefined): void {
  if (keys.length === 0) return
  if (!selector) return errors.forbidden(path, 'must not be specified when labelSelector is not set')
  for (const [i, key] of keys.entries()) mustBeQualified(errors, `${path}[${i}]`, key)
}

export function validateTolerations(errors: FieldErrors, path: string, tolerations: readonly Toleration[] | undefined): void {
  if (!tolerations) return
  for (let i = 0; i < tolerations.length; i++) {
    const { key = '', operator = '', value = '', effect = '', tolerationSeconds } = tolerations[i] as Toleration
    const at = `${path}[${i}]`
    if (key) mustBeQualified(errors, `${at}.key`, key)
    else if (operator !== 'Exists')
      errors.invalid(`${at}.operator`, operator, 'operator must be Exists when `key` is empty, which means "match all values and all keys"')
    if (tolerationSeconds !== undefined && effect !== 'NoExecute')
      errors.invalid(`${at}.effect`, effect, "effect must be 'NoExecute' when `tolerationSeconds` is set")
    if (operator === 'Equal' || operator === '') {
      if (!isLabelValue(value)) errors.invalid(`${at}.operator`, value, labelValueErrors(value).join(';'))
    } else if (operator === 'Exists') {
      if (value) errors.invalid(`${at}.operator`, value, "value must be empty when `operator` is 'Exists'")
    } else
      errors.notSupported(`${at}.operator`, operator, comparisons.has(operator) ? ['Equal', 'Exists', 'Lt', 'Gt'] : ['Equal', 'Exists'])
    if (effect && !effects.has(effect)) errors.notSupported(`${at}.effect`, effect, effects)
  }
}

export function validateTaints(errors: FieldErrors, path: string, taints: readonly Taint[] | undefined): void {
  const seen = new Set<string>()
  for (const [i, { key = '', value = '', effect = '' }] of (taints ?? []).entries()) {
    const at = `${path}[${i}]`
    mustBeQualified(errors, `${at}.key`, key)
    if (!isLabelValue(value)) errors.invalid(`${at}.value`, value, labelValueErrors(value).join(';'))
    errors.word(`${at}.effect`, effect, effects)
    if (seen.has(`${effect} ${key}`))
      errors.add({
        path: at,
        reason: 'FieldValueDuplicate',
        value: { key, value, effect },
        detail: 'taints must be unique by key and effect pair',
      })
    seen.add(`${effect} ${key}`)
  }
}

export function validateSpread(
  errors: FieldErrors,
  path: string,
  constraints: readonly TopologySpreadConstraint[] | undefined,
  { anySelector = false }: { readonly anySelector?: boolean } = {},
): void {
  if (!constraints) return
  const identities = constraints.map(({ topologyKey, whenUnsatisfiable }) => JSON.stringify([topologyKey, whenUnsatisfiable]))
  const lastIndexes = new Map(identities.map((identity, i) => [identity, i]))
  for (const [i, constraint] of constraints.entries()) {
    const { maxSkew = 0, topologyKey, whenUnsatisfiable = '', minDomains, labelSelector, matchLabelKeys = [] } = constraint
    const at = `${path}[${i}]`
    if (maxSkew <= 0) errors.invalid(`${at}.maxSkew`, maxSkew, 'must be greater than zero')
    if (!topologyKey) errors.required(`${at}.topologyKey`, 'can not be empty')
    if (!scheduleActions.has(whenUnsatisfiable)) errors.notSupported(`${at}.whenUnsatisfiable`, whenUnsatisfiable, scheduleActions)
    if (lastIndexes.get(identities[i] as string) !== i)
      errors.duplicate(`${at}.{topologyKey, whenUnsatisfiable}`, `{${topologyKey}, ${whenUnsatisfiable}}`)
    if (minDomains !== undefined) {
      if (minDomains <= 0) errors.invalid(`${at}.minDomains`, minDomains, 'must be greater than zero')
      if (whenUnsatisfiable !== 'DoNotSchedule')
        errors.invalid(
          `${at}.minDomains`,
          minDomains,
          `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${whenUnsatisfiable}`,
        )
    }
    errors.optionalWord(`${at}.nodeAffinityPolicy`, constraint.nodeAffinityPolicy, nodePolicies)
    errors.optionalWord(`${at}.nodeTaintsPolicy`, constraint.nodeTaintsPolicy, nodePolicies)
    validateMatchKeys(errors, at, matchLabelKeys, labelSelector)
    if (!anySelector) validateLabelSelector(errors, `${at}.labelSelector`, labelSelector)
  }
}

/** Returns the keys that occur twice. The API server adds one expression for each key, so a second one came from the client. */
function repeatedKeys(selector: LabelSelector | undefined): Set<string | undefined> {
  const keys = [...Object.keys(selector?.matchLabels ?? {}), ...(selector?.matchExpressions ?? []).map(({ key }) => key)]
  return new Set([...repeatedIndexes(keys)].map((i) => keys[i]))
}
