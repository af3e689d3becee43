/** Validates the fields that ResourceClaims, DeviceClasses and ResourceSlices share. */
import { repeatedIndexes } from '../../lists.js'
import type { DeviceClaim, DeviceClassConfiguration, DeviceSelector, DeviceTaint, DeviceToleration } from '../../types/resource-v1.js'
import { csiDriverNameFaults } from '../core/volume-sources.js'
import type { FieldErrors } from '../field-errors.js'
import { isIdentifier, mustBeLabel, mustBeLabelValue, mustBeQualified, mustBeSubdomain, utf8Length } from '../names.js'
import { deviceExpressionFaults } from './device-expression.js'

export const listMax = 32
const poolNameLengthMax = 253
const identifierLengthMax = 32
const parametersBytesMax = 10 * 1024
const conditionsMax = 4
const effects = new Set(['NoExecute', 'NoSchedule', 'None'])
const uuid = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/

/** DRA driver names follow the rules for CSI driver names. */
export const driverNameFaults = csiDriverNameFaults

export function poolNameFaults(faults: FieldErrors, path: string, name = ''): void {
  if (name === '') return faults.required(path)
  if (name.length > poolNameLengthMax) faults.tooLong(path, poolNameLengthMax)
  for (const part of name.split('/')) mustBeSubdomain(faults, path, part)
}

export function shareFaults(faults: FieldErrors, path: string, id: string | undefined): void {
  if (id !== undefined && !uuid.test(id)) faults.invalid(path, id, 'uid must be in RFC 4122 normalized form')
}

/** Validates an attribute or capacity name of the form "name" or "domain/name". */
export function attributeNameFaults(faults: FieldErrors, path: string, name: string, needsDomain = false): void {
  const parts = name.split('/')
  if (needsDomain && parts.length === 1)
    faults.invalid(path, name, 'a fully qualified name must be a domain and a name separated by a slash')
  if (parts.length > 2) return
  const identifier = parts.at(-1) ?? ''
  if (parts.length === 2) {
    if (parts[0]) driverNameFaults(faults, path, parts[0])
    else faults.invalid(path, '', 'the domain must not be empty')
    if (!identifier) return faults.invalid(path, '', 'the name must not be empty')
  }
  if (identifier.length > identifierLengthMax) faults.tooLong(path, identifierLengthMax)
  if (!isIdentifier(identifier)) faults.invalid(path, identifier, 'must be a C identifier')
}

/** Validates each item of a list. If there are more than `max`, it reports only that. */
export function boundedList<T>(
  faults: FieldErrors,
  path: string,
  list: readonly T[] | undefined,
  max: number,
  validateItem: (at: string, item: T) => void,
): void {
  if ((list?.length ?? 0) > max) return faults.tooMany(path, list?.length ?? 0, max)
  for (const [i, item] of (list ?? []).entries()) validateItem(`${path}[${i}]`, item)
}

export function uniqueFaults(faults: FieldErrors, path: string, keys: readonly string[]): void {
  for (const i of repeatedIndexes(keys)) faults.duplicate(`${path}[${i}]`, keys[i])
}

export function selectorsFaults(faults: FieldErrors, path: string, selectors: readonly DeviceSelector[] | undefined): void {
  boundedList(faults, path, selectors, listMax, (at, { cel }) => {
    if (cel) deviceExpressionFaults(faults, `${at}.cel.expression`, cel.expression ?? '')
    else faults.required(`${at}.cel`)
  })
}

export function configurationFaults(faults: FieldErrors, path: string, { opaque }: DeviceClassConfiguration): void {
  if (!opaque) return faults.required(`${path}.opaque`)
  driverNameFaults(faults, `${path}.opaque.driver`, opaque.driver)
  rawObjectFaults(faults, `${path}.opaque.parameters`, opaque.parameters)
}

export function rawObjectFaults(faults: FieldErrors, path: string, raw: unknown): void {
  if (raw === undefined || raw === null) faults.required(path)
  else if (utf8Length(JSON.stringify(raw)) > parametersBytesMax) faults.tooLong(path, parametersBytesMax)
  else if (typeof raw !== 'object' || Array.isArray(raw)) faults.invalid(path, '<value omitted>', 'must be a valid JSON object')
}

export function taintFaults(faults: FieldErrors, path: string, { key = '', value, effect }: DeviceTaint): void {
  mustBeQualified(faults, `${path}.key`, key)
  if (value) mustBeLabelValue(faults, `${path}.value`, value)
  faults.word(`${path}.effect`, effect, effects)
}

export function deviceTolerationFaults(faults: FieldErrors, path: string, { key, operator, value = '', effect }: DeviceToleration): void {
  if (key) mustBeQualified(faults, `${path}.key`, key)
  faults.word(`${path}.operator`, operator, new Set(['Equal', 'Exists']))
  if (operator === 'Exists' && value) faults.invalid(`${path}.value`, value, 'must be empty for operator `Exists`')
  if (operator === 'Equal') mustBeLabelValue(faults, `${path}.value`, value)
  if (effect) faults.optionalWord(`${path}.effect`, effect, effects)
}

interface Binding {
  readonly bindingConditions?: readonly string[]
  readonly bindingFailureConditions?: readonly string[]
}

/** Validates the conditions that a device must meet before a pod is bound, and those that signal failure (KEP-5007). */
export function bindingFaults(
  faults: FieldErrors,
  path: string,
  { bindingConditions: good = [], bindingFailureConditions: bad = [] }: Binding,
): void {
  for (const [name, list] of [['bindingConditions', good] as const, ['bindingFailureConditions', bad] as const]) {
    boundedList(faults, `${path}.${name}`, list, conditionsMax, (at, condition) => mustBeQualified(faults, at, condition))
    uniqueFaults(faults, `${path}.${name}`, list)
  }
  const required = new Set(good)
  for (const [i, condition] of bad.entries())
    if (required.has(condition))
      faults.invalid(
        `${path}.bindingFailureConditions[${i}]`,
        condition,
        'bindingFailureConditions must not overlap with bindingConditions',
      )
  if (good.length === 0 && bad.length > 0)
    faults.invalid(`${path}.bindingConditions`, good, 'bindingConditions are required to use bindingFailureConditions')
  if (bad.length === 0 && good.length > 0)
    faults.invalid(`${path}.bindingFailureConditions`, bad, 'bindingFailureConditions are required to use bindingConditions')
}

export function deviceNameFaults(faults: FieldErrors, path: string, name = ''): void {
  mustBeLabel(faults, path, name)
}

/** Returns the valid request references, in the forms "request" and "request/subrequest". */
export function requestNames({ requests }: DeviceClaim): ReadonlySet<string> {
  // If two requests have the same name, the last one wins.
  const alternatives = new Map((requests ?? []).map(({ name, firstAvailable = [] }) => [name, firstAvailable]))
  return new Set([...alternatives].flatMap(([name, all]) => [name, ...all.map((one) => `${name}/${one.name}`)]))
}

export function requestReferenceFaults(faults: FieldErrors, path: string, name = '', known: ReadonlySet<string>): void {
  const parts = name.split('/')
  if (parts.length <= 2) for (const part of parts) mustBeLabel(faults, path, part)
  if (!known.has(name))
    faults.invalid(path, name, "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'")
}

export function requestReferencesFaults(
  faults: FieldErrors,
  path: string,
  given: readonly string[] = [],
  known: ReadonlySet<string>,
): void {
  boundedList(faults, path, given, listMax, (at, name) => requestReferenceFaults(faults, at, name, known))
  uniqueFaults(faults, path, given)
}
