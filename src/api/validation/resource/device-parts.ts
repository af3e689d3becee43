/** Validates the fields that ResourceClaims, DeviceClasses and ResourceSlices share. */
import { repeatedIndexes } from '../../lists.js'
import { amountOf } from '../../resource-usage/amount.js'
import type { DeviceClaim, DeviceClassConfiguration, DeviceSelector, DeviceTaint, DeviceToleration } from '../../types/resource-v1.js'
import { validateCsiDriverName } from '../core/volume-sources.js'
import type { FieldErrors } from '../field-errors.js'
import { isIdentifier, mustBeLabel, mustBeLabelValue, mustBeQualified, mustBeSubdomain, utf8Length } from '../names.js'
import { validateDeviceExpression } from './device-expression.js'

export const listMax = 32
const poolNameLengthMax = 253
const identifierLengthMax = 32
const parametersBytesMax = 10 * 1024
const conditionsMax = 4
const effects = new Set(['NoExecute', 'NoSchedule', 'None'])
const nodeOperations = new Set(['*', 'NodePrepareResources', 'NodeUnprepareResources'])
const uuid = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/

/** DRA driver names follow the rules for CSI driver names. */
export const validateDriverName = validateCsiDriverName

export function validatePoolName(errors: FieldErrors, path: string, name = ''): void {
  if (name === '') return errors.required(path)
  if (name.length > poolNameLengthMax) errors.tooLong(path, poolNameLengthMax)
  for (const part of name.split('/')) mustBeSubdomain(errors, path, part)
}

export function validateShare(errors: FieldErrors, path: string, id: string | undefined): void {
  if (id !== undefined && !uuid.test(id)) errors.invalid(path, id, 'uid must be in RFC 4122 normalized form')
}

/** Validates an attribute or capacity name of the form "name" or "domain/name". */
export function validateAttributeName(errors: FieldErrors, path: string, name: string, needsDomain = false): void {
  const parts = name.split('/')
  if (parts.length > 2) return errors.invalid(path, name, 'must not contain more than one slash')
  if (needsDomain && parts.length === 1)
    errors.invalid(path, name, 'a fully qualified name must be a domain and a name separated by a slash')
  const identifier = parts.at(-1) ?? ''
  if (parts.length === 2) {
    const [domain = ''] = parts
    if (!domain) errors.invalid(path, '', 'the domain must not be empty')
    // Unlike a driver name, the domain in a constraint must be lowercase.
    else if (needsDomain && domain !== domain.toLowerCase()) mustBeSubdomain(errors, path, domain)
    else validateDriverName(errors, path, domain)
    if (!identifier) return errors.invalid(path, '', 'the name must not be empty')
  }
  if (identifier.length > identifierLengthMax) errors.tooLong(path, identifierLengthMax)
  if (!isIdentifier(identifier)) errors.invalid(path, identifier, 'must be a C identifier')
}

export function validateNonNegativeAmount(errors: FieldErrors, path: string, amount: string | undefined): void {
  if (amountOf(amount).nanos < 0n) errors.invalid(path, amount, 'must be greater than or equal to 0')
}

/** Validates the amounts that a request needs or an allocation consumes, by capacity name. */
export function validateCapacities(errors: FieldErrors, path: string, capacities: Readonly<Record<string, string>> = {}): void {
  const entries = Object.entries(capacities)
  for (const [name] of entries) validateAttributeName(errors, path, name)
  if (entries.length > listMax) return errors.tooMany(path, entries.length, listMax)
  for (const [name, amount] of entries) validateNonNegativeAmount(errors, `${path}[${name}]`, amount)
}

/** Validates the driver calls that the kubelet skips for a device. */
export function validateSkippedOperations(errors: FieldErrors, path: string, skipped: readonly string[] = []): void {
  for (const [i, operation] of skipped.entries()) errors.optionalWord(`${path}[${i}]`, operation, nodeOperations)
  validateUnique(errors, path, skipped)
  if (skipped.includes('NodePrepareResources') && !skipped.includes('NodeUnprepareResources') && !skipped.includes('*'))
    errors.invalid(path, skipped, 'NodePrepareResources cannot be skipped unless NodeUnprepareResources is also skipped')
}

/** Validates each item of a list. If there are more than `max`, it reports only that. */
export function boundedList<T>(
  errors: FieldErrors,
  path: string,
  list: readonly T[] | undefined,
  max: number,
  validateItem: (at: string, item: T) => void,
): void {
  if ((list?.length ?? 0) > max) return errors.tooMany(path, list?.length ?? 0, max)
  for (const [i, item] of (list ?? []).entries()) validateItem(`${path}[${i}]`, item)
}

/** Does the same as `boundedList`, and also rejects an item with the key of an earlier one. */
export function boundedSet<T>(
  errors: FieldErrors,
  path: string,
  list: readonly T[] | undefined,
  max: number,
  keyOf: (item: T) => string,
  validateItem: (at: string, item: T) => void,
): void {
  boundedList(errors, path, list, max, validateItem)
  if (list && list.length <= max) validateUnique(errors, path, list.map(keyOf))
}

export function validateUnique(errors: FieldErrors, path: string, keys: readonly string[]): void {
  for (const i of repeatedIndexes(keys)) errors.duplicate(`${path}[${i}]`, keys[i])
}

export function validateSelectors(errors: FieldErrors, path: string, selectors: readonly DeviceSelector[] | undefined): void {
  boundedList(errors, path, selectors, listMax, (at, { cel }) => {
    if (cel) validateDeviceExpression(errors, `${at}.cel.expression`, cel.expression ?? '')
    else errors.required(`${at}.cel`)
  })
}

export function validateConfiguration(errors: FieldErrors, path: string, { opaque }: DeviceClassConfiguration): void {
  if (!opaque) return errors.required(`${path}.opaque`)
  validateDriverName(errors, `${path}.opaque.driver`, opaque.driver)
  validateRawObject(errors, `${path}.opaque.parameters`, opaque.parameters)
}

export function validateRawObject(errors: FieldErrors, path: string, raw: unknown): void {
  if (raw === undefined || raw === null) errors.required(path)
  else if (utf8Length(JSON.stringify(raw)) > parametersBytesMax) errors.tooLong(path, parametersBytesMax)
  else if (typeof raw !== 'object' || Array.isArray(raw)) errors.invalid(path, '<value omitted>', 'must be a valid JSON object')
}

export function validateTaint(errors: FieldErrors, path: string, { key = '', value, effect }: DeviceTaint): void {
  mustBeQualified(errors, `${path}.key`, key)
  if (value) mustBeLabelValue(errors, `${path}.value`, value)
  errors.word(`${path}.effect`, effect, effects)
}

export function validateDeviceToleration(errors: FieldErrors, path: string, { key, operator, value = '', effect }: DeviceToleration): void {
  if (key) mustBeQualified(errors, `${path}.key`, key)
  errors.word(`${path}.operator`, operator, new Set(['Equal', 'Exists']))
  if (operator === 'Exists' && value) errors.invalid(`${path}.value`, value, 'must be empty for operator `Exists`')
  if (operator === 'Equal') mustBeLabelValue(errors, `${path}.value`, value)
  if (effect) errors.optionalWord(`${path}.effect`, effect, effects)
}

interface Binding {
  readonly bindingConditions?: readonly string[]
  readonly bindingFailureConditions?: readonly string[]
}

/** Validates the conditions that a device must meet before a pod is bound, and those that signal failure (KEP-5007). */
export function validateBinding(
  errors: FieldErrors,
  path: string,
  { bindingConditions: good = [], bindingFailureConditions: bad = [] }: Binding,
): void {
  for (const [name, list] of [['bindingConditions', good] as const, ['bindingFailureConditions', bad] as const]) {
    boundedList(errors, `${path}.${name}`, list, conditionsMax, (at, condition) => mustBeQualified(errors, at, condition))
    validateUnique(errors, `${path}.${name}`, list)
  }
  const required = new Set(good)
  for (const [i, condition] of bad.entries())
    if (required.has(condition))
      errors.invalid(
        `${path}.bindingFailureConditions[${i}]`,
        condition,
        'bindingFailureConditions must not overlap with bindingConditions',
      )
  if (good.length === 0 && bad.length > 0)
    errors.invalid(`${path}.bindingConditions`, good, 'bindingConditions are required to use bindingFailureConditions')
  if (bad.length === 0 && good.length > 0)
    errors.invalid(`${path}.bindingFailureConditions`, bad, 'bindingFailureConditions are required to use bindingConditions')
}

export function validateDeviceName(errors: FieldErrors, path: string, name = ''): void {
  mustBeLabel(errors, path, name)
}

/** Returns the valid request references, in the forms "request" and "request/subrequest". */
export function requestNames({ requests }: DeviceClaim): ReadonlySet<string> {
  // If two requests have the same name, the last one wins.
  const alternatives = new Map((requests ?? []).map(({ name, firstAvailable = [] }) => [name, firstAvailable]))
  return new Set([...alternatives].flatMap(([name, all]) => [name, ...all.map((one) => `${name}/${one.name}`)]))
}

export function validateRequestReference(errors: FieldErrors, path: string, name = '', known: ReadonlySet<string>): void {
  const parts = name.split('/')
  if (parts.length <= 2) for (const part of parts) mustBeLabel(errors, path, part)
  if (!known.has(name))
    errors.invalid(path, name, "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'")
}

export function validateRequestReferences(
  errors: FieldErrors,
  path: string,
  given: readonly string[] = [],
  known: ReadonlySet<string>,
): void {
  boundedSet(errors, path, given, listMax, String, (at, name) => validateRequestReference(errors, at, name, known))
}
