/** Validates a pod's affinity, tolerations and topology spread constraints (core/v1). */
import { repeatedIndexes } from '../../lists.js'
import type { Affinity, PodAffinity, PodAffinityTerm, Taint, Toleration, TopologySpreadConstraint } from '../../types/core-v1.js'
import type { LabelSelector } from '../../types/meta-v1.js'
import type { FieldErrors } from '../field-errors.js'
import { labelValueErrors } from '../name-errors.js'
import { isLabelValue, mustBeLabel, mustBeQualified } from '../names.js'
import { labelSelectorFaults, nodeSelectorFaults, nodeSelectorTermFaults, type SelectorOptions } from '../selectors.js'

const effects = new Set(['NoSchedule', 'PreferNoSchedule', 'NoExecute'])
/** These need the TaintTolerationComparisonOperators feature gate, which is off by default (KEP-5471). */
const comparisons = new Set(['Gt', 'Lt'])
const scheduleActions = new Set(['DoNotSchedule', 'ScheduleAnyway'])
const nodePolicies = new Set(['Honor', 'Ignore'])

export function affinityFaults(faults: FieldErrors, path: string, affinity: Affinity | undefined, options: SelectorOptions): void {
  if (!affinity) return
  const { nodeAffinity, podAffinity, podAntiAffinity } = affinity
  if (nodeAffinity) {
    const at = `${path}.nodeAffinity`
    const required = nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution
    if (required) nodeSelectorFaults(faults, `${at}.requiredDuringSchedulingIgnoredDuringExecution`, required, options)
    for (const [i, { weight = 0, preference }] of (nodeAffinity.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
      const term = `${at}.preferredDuringSchedulingIgnoredDuringExecution[${i}]`
      weightFaults(faults, `${term}.weight`, weight)
      nodeSelectorTermFaults(faults, `${term}.preference`, preference ?? {}, { anyValue: true })
    }
  }
  if (podAffinity) podAffinityFaults(faults, `${path}.podAffinity`, podAffinity, options)
  if (podAntiAffinity) podAffinityFaults(faults, `${path}.podAntiAffinity`, podAntiAffinity, options)
}

function weightFaults(faults: FieldErrors, path: string, weight: number): void {
  if (weight <= 0 || weight > 100) faults.invalid(path, weight, 'must be in the range 1-100')
}

function podAffinityFaults(faults: FieldErrors, path: string, affinity: PodAffinity, options: SelectorOptions): void {
  for (const [i, term] of (affinity.requiredDuringSchedulingIgnoredDuringExecution ?? []).entries())
    affinityTermFaults(faults, `${path}.requiredDuringSchedulingIgnoredDuringExecution[${i}]`, term, options)
  for (const [i, { weight = 0, podAffinityTerm }] of (affinity.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
    const at = `${path}.preferredDuringSchedulingIgnoredDuringExecution[${i}]`
    weightFaults(faults, `${at}.weight`, weight)
    affinityTermFaults(faults, `${at}.podAffinityTerm`, podAffinityTerm ?? { topologyKey: '' }, options)
  }
}

function affinityTermFaults(faults: FieldErrors, path: string, term: PodAffinityTerm, options: SelectorOptions): void {
  const { labelSelector, namespaceSelector, namespaces = [], topologyKey = '', matchLabelKeys = [], mismatchLabelKeys = [] } = term
  labelSelectorFaults(faults, `${path}.labelSelector`, labelSelector, options)
  labelSelectorFaults(faults, `${path}.namespaceSelector`, namespaceSelector, options)
  for (const namespace of namespaces) mustBeLabel(faults, `${path}.namespace`, namespace)
  matchKeysFaults(faults, path, matchLabelKeys, labelSelector)
  labelKeysFaults(faults, `${path}.mismatchLabelKeys`, mismatchLabelKeys, labelSelector)
  const mismatched = new Set(mismatchLabelKeys)
  for (const [i, key] of matchLabelKeys.entries())
    if (mismatched.has(key)) faults.invalid(`${path}.matchLabelKeys[${i}]`, key, 'exists in both matchLabelKeys and mismatchLabelKeys')
  if (topologyKey === '') faults.required(`${path}.topologyKey`, 'can not be empty')
  mustBeQualified(faults, `${path}.topologyKey`, topologyKey)
}

/** For a key that is also in the selector, upstream's error path omits "matchLabelKeys". */
function matchKeysFaults(faults: FieldErrors, path: string, keys: readonly string[], selector: LabelSelector | undefined): void {
  labelKeysFaults(faults, `${path}.matchLabelKeys`, keys, selector)
  if (keys.length === 0) return
  const selectedTwice = repeatedKeys(selector)
  for (const [i, key] of keys.entries())
    if (selectedTwice.has(key)) faults.invalid(`${path}[${i}]`, key, 'exists in both matchLabelKeys and labelSelector')
}

function labelKeysFaults(faults: FieldErrors, path: string, keys: readonly string[], selector: LabelSelector | undefined): void {
  if (keys.length === 0) return
  if (!selector) return faults.forbidden(path, 'must not be specified when labelSelector is not set')
  for (const [i, key] of keys.entries()) mustBeQualified(faults, `${path}[${i}]`, key)
}

export function tolerationsFaults(faults: FieldErrors, path: string, tolerations: readonly Toleration[] | undefined): void {
  if (!tolerations) return
  for (let i = 0; i < tolerations.length; i++) {
    const { key = '', operator = '', value = '', effect = '', tolerationSeconds } = tolerations[i] as Toleration
    const at = `${path}[${i}]`
    if (key) mustBeQualified(faults, `${at}.key`, key)
    else if (operator !== 'Exists')
      faults.invalid(`${at}.operator`, operator, 'operator must be Exists when `key` is empty, which means "match all values and all keys"')
    if (tolerationSeconds !== undefined && effect !== 'NoExecute')
      faults.invalid(`${at}.effect`, effect, "effect must be 'NoExecute' when `tolerationSeconds` is set")
    if (operator === 'Equal' || operator === '') {
      if (!isLabelValue(value)) faults.invalid(`${at}.operator`, value, labelValueErrors(value).join(';'))
    } else if (operator === 'Exists') {
      if (value) faults.invalid(`${at}.operator`, value, "value must be empty when `operator` is 'Exists'")
    } else
      faults.notSupported(`${at}.operator`, operator, comparisons.has(operator) ? ['Equal', 'Exists', 'Lt', 'Gt'] : ['Equal', 'Exists'])
    if (effect && !effects.has(effect)) faults.notSupported(`${at}.effect`, effect, effects)
  }
}

export function taintsFaults(faults: FieldErrors, path: string, taints: readonly Taint[] | undefined): void {
  const seen = new Set<string>()
  for (const [i, { key = '', value = '', effect = '' }] of (taints ?? []).entries()) {
    const at = `${path}[${i}]`
    mustBeQualified(faults, `${at}.key`, key)
    if (!isLabelValue(value)) faults.invalid(`${at}.value`, value, labelValueErrors(value).join(';'))
    faults.word(`${at}.effect`, effect, effects)
    if (seen.has(`${effect} ${key}`))
      faults.add({
        path: at,
        reason: 'FieldValueDuplicate',
        value: { key, value, effect },
        detail: 'taints must be unique by key and effect pair',
      })
    seen.add(`${effect} ${key}`)
  }
}

export function spreadFaults(
  faults: FieldErrors,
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
    if (maxSkew <= 0) faults.invalid(`${at}.maxSkew`, maxSkew, 'must be greater than zero')
    if (!topologyKey) faults.required(`${at}.topologyKey`, 'can not be empty')
    if (!scheduleActions.has(whenUnsatisfiable)) faults.notSupported(`${at}.whenUnsatisfiable`, whenUnsatisfiable, scheduleActions)
    if (lastIndexes.get(identities[i] as string) !== i)
      faults.duplicate(`${at}.{topologyKey, whenUnsatisfiable}`, `{${topologyKey}, ${whenUnsatisfiable}}`)
    if (minDomains !== undefined) {
      if (minDomains <= 0) faults.invalid(`${at}.minDomains`, minDomains, 'must be greater than zero')
      if (whenUnsatisfiable !== 'DoNotSchedule')
        faults.invalid(
          `${at}.minDomains`,
          minDomains,
          `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${whenUnsatisfiable}`,
        )
    }
    faults.optionalWord(`${at}.nodeAffinityPolicy`, constraint.nodeAffinityPolicy, nodePolicies)
    faults.optionalWord(`${at}.nodeTaintsPolicy`, constraint.nodeTaintsPolicy, nodePolicies)
    matchKeysFaults(faults, at, matchLabelKeys, labelSelector)
    if (!anySelector) labelSelectorFaults(faults, `${at}.labelSelector`, labelSelector)
  }
}

/** Returns the keys that occur twice. The API server adds one expression for each key, so a second one came from the client. */
function repeatedKeys(selector: LabelSelector | undefined): Set<string | undefined> {
  const keys = [...Object.keys(selector?.matchLabels ?? {}), ...(selector?.matchExpressions ?? []).map(({ key }) => key)]
  return new Set([...repeatedIndexes(keys)].map((i) => keys[i]))
}
