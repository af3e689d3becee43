/** Validates LimitRanges (core/v1), including that each resource's bounds are consistent. */
import type { LimitRange, LimitRangeItem } from '../../types/core-v1.js'
import { amountOf } from '../../resource-usage/amount.js'
import { isLimitOnly } from '../../resource-usage/pod.js'
import type { FieldErrors } from '../field-errors.js'
import { sameRules } from '../kind-rules.js'
import { isQualifiedName, mustBeQualified } from '../names.js'
import { validateContainerResourceName, isHugePages, isNativeResource, validateResourceName } from '../resources.js'

const types = new Set(['Container', 'PersistentVolumeClaim', 'Pod'])
const unit = 1_000_000_000n

function validateLimitRange(errors: FieldErrors, { spec }: LimitRange): void {
  const seen = new Set<string>()
  for (const [i, item] of (spec?.limits ?? []).entries()) {
    const at = `spec.limits[${i}]`
    const type = item.type ?? ''
    if (!isQualifiedName(type)) mustBeQualified(errors, `${at}.type`, type)
    else if (!type.includes('/') && !types.has(type)) errors.invalid(`${at}.type`, type, 'must be a standard limit type or fully qualified')
    if (seen.has(type)) errors.duplicate(`${at}.type`, type)
    seen.add(type)
    validateItem(errors, at, item)
  }
}

function validateItem(errors: FieldErrors, path: string, item: LimitRangeItem): void {
  const { type, min = {}, max = {}, maxLimitRequestRatio = {} } = item
  const isPod = type === 'Pod'
  const nameRule = isPod || type === 'Container' ? validateContainerResourceName : validateResourceName
  const names = new Set<string>()
  const kinds = isPod
    ? (['max', 'min', 'maxLimitRequestRatio'] as const)
    : (['max', 'min', 'default', 'defaultRequest', 'maxLimitRequestRatio'] as const)
  for (const kind of kinds)
    for (const name in item[kind]) {
      const at = `${path}.${kind}[${name}]`
      if (isLimitOnly(name)) errors.forbidden(at, `${name} may only be specified in pod and container limits, not in a LimitRange`)
      else nameRule(errors, at, name)
      names.add(name)
    }
  if (isPod)
    for (const kind of ['default', 'defaultRequest'] as const)
      if (Object.keys(item[kind] ?? {}).length > 0) errors.forbidden(`${path}.${kind}`, "may not be specified when `type` is 'Pod'")
  if (type === 'PersistentVolumeClaim' && min['storage'] === undefined && max['storage'] === undefined)
    errors.required(`${path}.limits`, 'either minimum or maximum storage value is required, but neither was provided')
  for (const name of names) validateBounds(errors, path, name, isPod ? { min, max, maxLimitRequestRatio } : item)
}

function validateBounds(errors: FieldErrors, path: string, name: string, item: Omit<LimitRangeItem, 'type'>): void {
  const of = (kind: 'min' | 'max' | 'default' | 'defaultRequest' | 'maxLimitRequestRatio') => {
    const text = item[kind]?.[name]
    return text === undefined ? undefined : amountOf(text).nanos
  }
  const [min, max, byDefault, request, ratio] = [of('min'), of('max'), of('default'), of('defaultRequest'), of('maxLimitRequestRatio')]
  const above = (low: bigint | undefined, high: bigint | undefined) => low !== undefined && high !== undefined && low > high
  const text = (kind: keyof typeof item) => item[kind]?.[name] ?? ''
  const reject = (kind: keyof typeof item, detail: string, value = text(kind)) => errors.invalid(`${path}.${kind}[${name}]`, value, detail)
  const mins = `min value ${text('min')} is greater than`
  const requests = `default request value ${text('defaultRequest')} is greater than`
  if (above(min, max)) reject('min', `${mins} max value ${text('max')}`)
  if (above(min, request)) reject('defaultRequest', `${mins} default request value ${text('defaultRequest')}`)
  if (above(request, max)) reject('defaultRequest', `${requests} max value ${text('max')}`)
  if (above(request, byDefault)) reject('defaultRequest', `${requests} default limit value ${text('default')}`)
  // Upstream reports the violated bound as the invalid value.
  if (above(min, byDefault)) reject('default', `${mins} default value ${text('default')}`, text('min'))
  if (above(byDefault, max)) reject('default', `default value ${text('default')} is greater than max value ${text('max')}`, text('max'))
  const ratioText = `ratio ${text('maxLimitRequestRatio')} is`
  if (ratio !== undefined && ratio < unit) reject('maxLimitRequestRatio', `${ratioText} less than 1`)
  // An unset value is NaN here, so the comparison is false.
  const ratioMax = Number(max) / Number(min)
  if (Number(ratio) / Number(unit) > ratioMax) reject('maxLimitRequestRatio', `${ratioText} greater than max/min = ${ratioMax.toFixed(6)}`)
  const fixed = isHugePages(name) || !isNativeResource(name)
  if (fixed && byDefault !== undefined && request !== undefined && byDefault !== request)
    reject('defaultRequest', `default value ${text('default')} must equal to defaultRequest value ${text('defaultRequest')} in ${name}`)
}

export const limitRangeRules = sameRules(validateLimitRange)
