/** Validates ResourceSlices (resource.k8s.io/v1). */
import { isNonNil } from '../../codec/emptied.js'
import type {
  CapacityRequestPolicy,
  CounterRequirement,
  CounterSet,
  Device,
  DeviceAttribute,
  DeviceCapacity,
  ResourceSlice,
  ResourceSliceSpec,
} from '../../types/resource-v1.js'
import { amountOf, compareAmounts } from '../../resource-usage/amount.js'
import { sameJson } from '../../same-json.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeLabel, mustBeSubdomain, utf8Length } from '../names.js'
import { validateNodeSelector } from '../selectors.js'
import {
  validateAttributeName,
  validateBinding,
  boundedList,
  boundedSet,
  validateDeviceName,
  validateDriverName,
  validateNonNegativeAmount,
  validatePoolName,
  validateSkippedOperations,
  validateTaint,
} from './device-parts.js'

const devicesMax = 128
/** The lower limit if devices have taints, counters or list attributes, which take more space. */
const richDevicesMax = 64
const propertiesMax = 32
const attributeValuesMax = 48
const listMembers = ['bools', 'ints', 'strings', 'versions'] as const
const taintsMax = 16
const valueBytesMax = 64
const counterSetsMax = 8
const countersMax = 32
const consumptionsMax = 2
const optionsMax = 10
/** Up to 18 digits always fit into an int64. */
const number = '(?:0|[1-9]\\d{0,17})'
const release = `(?:${number}|\\d*[a-zA-Z-][0-9a-zA-Z-]*)`
const version = new RegExp(
  `^${number}\\.${number}\\.${number}(?:-${release}(?:\\.${release})*)?(?:\\+[0-9a-zA-Z-]+(?:\\.[0-9a-zA-Z-]+)*)?$`,
)

interface Placed {
  readonly nodeName?: string
  readonly nodeSelector?: ResourceSliceSpec['nodeSelector']
  readonly allNodes?: boolean
}

/** Validates nodeName, nodeSelector and allNodes, and returns how many of them are set. */
function validateNodeSelection(errors: FieldErrors, path: string, { nodeName, nodeSelector, allNodes }: Placed): number {
  if (nodeName === '') errors.invalid(`${path}.nodeName`, nodeName, 'must be either unset or set to a non-empty string')
  else if (nodeName !== undefined) mustBeSubdomain(errors, `${path}.nodeName`, nodeName)
  if (nodeSelector) validateNodeSelector(errors, `${path}.nodeSelector`, nodeSelector)
  const terms = nodeSelector?.nodeSelectorTerms ?? []
  if (nodeSelector && terms.length !== 1)
    errors.invalid(`${path}.nodeSelector.nodeSelectorTerms`, terms, 'must have exactly one node selector term')
  if (allNodes === false) errors.invalid(`${path}.allNodes`, allNodes, 'must be either unset or set to true')
  return [nodeName, nodeSelector, allNodes].filter(Boolean).length
}

function validateSlice(errors: FieldErrors, { spec }: ResourceSlice, old?: ResourceSlice): void {
  const { driver, pool, perDeviceNodeSelection, devices, sharedCounters } = spec ?? ({} as ResourceSliceSpec)
  validateDriverName(errors, 'spec.driver', driver)
  validatePoolName(errors, 'spec.pool.name', pool?.name)
  if ((pool?.resourceSliceCount ?? 0) <= 0)
    errors.invalid('spec.pool.resourceSliceCount', pool?.resourceSliceCount ?? 0, 'must be greater than zero')
  errors.nonNegative('spec.pool.generation', pool?.generation)
  if (perDeviceNodeSelection === false)
    errors.invalid('spec.perDeviceNodeSelection', perDeviceNodeSelection, 'must be either unset or set to true')
  const places = validateNodeSelection(errors, 'spec', spec ?? {}) + (perDeviceNodeSelection ? 1 : 0)
  const detail = 'exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required'
  if (places === 0) errors.required('spec', detail)
  else if (places > 1) errors.invalid('spec', undefined, `${detail}, but multiple fields are set`)
  if (spec && isNonNil(spec, 'sharedCounters') && isNonNil(spec, 'devices'))
    errors.invalid('spec', '', 'only one of `sharedCounters` or `devices` is allowed')
  validateSkippedOperations(errors, 'spec.skipNodeOperations', spec?.skipNodeOperations)
  // An unchanged list stays valid under the rules that accepted it.
  const hasNewDevices = !old || !sameJson(devices, old.spec?.devices)
  if (hasNewDevices) validateDevices(errors, devices)
  if (hasNewDevices || perDeviceNodeSelection !== old.spec?.perDeviceNodeSelection)
    for (const [i, device] of (devices ?? []).entries())
      validateDevicePlace(errors, `spec.devices[${i}]`, device, perDeviceNodeSelection === true)
  if (!old || !sameJson(sharedCounters, old.spec?.sharedCounters)) validateCounterSets(errors, sharedCounters, old?.spec?.sharedCounters)
}

function validateDevices(errors: FieldErrors, devices: readonly Device[] | undefined): void {
  const isRich = ({ taints, consumesCounters, attributes = {} }: Device) =>
    taints?.length || consumesCounters?.length || Object.values(attributes).some((attribute) => listsOf(attribute).length > 0)
  boundedSet(
    errors,
    'spec.devices',
    devices,
    devices?.some(isRich) ? richDevicesMax : devicesMax,
    ({ name }) => name,
    (at, device) => validateDevice(errors, at, device),
  )
}

function validateCounterSets(errors: FieldErrors, sets: readonly CounterSet[] | undefined, old: readonly CounterSet[] = []): void {
  boundedSet(
    errors,
    'spec.sharedCounters',
    sets,
    counterSetsMax,
    ({ name }) => name,
    (at, { name, counters }) => {
      validateCounters(errors, at, 'name', name, counters)
      const before = old.find((each) => each.name === name)?.counters
      for (const [key, { value }] of Object.entries(counters ?? {}))
        if (value !== before?.[key]?.value) validateNonNegativeAmount(errors, `${at}.counters[${key}].value`, value)
    },
  )
}

function validateDevice(errors: FieldErrors, path: string, device: Device): void {
  const { attributes = {}, capacity = {}, taints, consumesCounters } = device
  validateDeviceName(errors, `${path}.name`, device.name)
  const properties = Object.keys(attributes).length + Object.keys(capacity).length
  if (properties > propertiesMax)
    errors.invalid(path, properties, `the total number of attributes and capacities must not exceed ${propertiesMax}`)
  const values = Object.values(attributes).reduce((sum, attribute) => sum + valueCountOf(attribute), 0)
  if (values > attributeValuesMax)
    errors.invalid(path, values, `the total number of attribute values must not exceed ${attributeValuesMax}`)
  for (const [name, attribute] of Object.entries(attributes)) {
    validateAttributeName(errors, `${path}.attributes`, name)
    validateAttribute(errors, `${path}.attributes[${shortKey(name)}]`, attribute)
  }
  for (const [name, amount] of Object.entries(capacity)) {
    validateAttributeName(errors, `${path}.capacity`, name)
    validateCapacity(errors, `${path}.capacity[${shortKey(name)}]`, amount, device.allowMultipleAllocations === true)
  }
  boundedList(errors, `${path}.taints`, taints, taintsMax, (at, taint) => validateTaint(errors, at, taint))
  boundedSet(
    errors,
    `${path}.consumesCounters`,
    consumesCounters,
    consumptionsMax,
    ({ counterSet }) => counterSet,
    (at, { counterSet, counters }) => {
      validateCounters(errors, at, 'counterSet', counterSet, counters)
      for (const [key, counter] of Object.entries(counters ?? {})) validateCounterRequirement(errors, `${at}.counters[${key}]`, counter)
    },
  )
  validateBinding(errors, path, device)
}

function validateCounterRequirement(errors: FieldErrors, path: string, { value }: CounterRequirement): void {
  if (value === undefined) errors.invalid(path, '', 'must specify one of: `value`, `valueFrom`')
  else validateNonNegativeAmount(errors, `${path}.value`, value)
}

function validateDevicePlace(errors: FieldErrors, path: string, device: Device, isPlacedAlone: boolean): void {
  const isPlaced = device.nodeName !== undefined || device.nodeSelector !== undefined || device.allNodes !== undefined
  if (isPlacedAlone) {
    const places = validateNodeSelection(errors, path, device)
    const detail = 'exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when `perDeviceNodeSelection` is set to true'
    if (places === 0) errors.required(path, detail)
    else if (places > 1) errors.invalid(path, undefined, detail)
  } else if (isPlaced)
    errors.invalid(path, undefined, '`nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to true')
}

/** Returns the names of the attribute's lists that are set, including empty ones. */
function listsOf(attribute: DeviceAttribute): (typeof listMembers)[number][] {
  return listMembers.filter((member) => isNonNil(attribute, member))
}

function scalarCountOf({ bool, int, string, version }: DeviceAttribute): number {
  return [bool, int, string, version].filter((value) => value !== undefined).length
}

function valueCountOf(attribute: DeviceAttribute): number {
  const items = listMembers.reduce((sum, member) => sum + (attribute[member]?.length ?? 0), 0)
  return Math.max(items, 1)
}

function validateAttribute(errors: FieldErrors, path: string, attribute: DeviceAttribute): void {
  const lists = listsOf(attribute)
  const filled = lists.filter((member) => attribute[member]?.length)
  const scalars = scalarCountOf(attribute)
  if (scalars + filled.length === 0 || scalars + lists.length > 1) errors.invalid(path, '', 'exactly one value must be specified')
  for (const member of lists) if (!filled.includes(member)) errors.invalid(`${path}.${member}`, [], 'must not be empty if specified')
  if (attribute.string !== undefined) validateString(errors, `${path}.string`, attribute.string)
  if (attribute.version !== undefined) validateVersion(errors, `${path}.version`, attribute.version)
  for (const [i, text] of (attribute.strings ?? []).entries()) validateString(errors, `${path}.strings[${i}]`, text)
  for (const [i, text] of (attribute.versions ?? []).entries()) validateVersion(errors, `${path}.versions[${i}]`, text)
}

function validateString(errors: FieldErrors, path: string, text: string): void {
  if (utf8Length(text) > valueBytesMax) errors.tooLong(path, valueBytesMax)
}

function validateVersion(errors: FieldErrors, path: string, text: string): void {
  validateString(errors, path, text)
  if (!version.test(text))
    errors.invalid(path, text, 'must be a string compatible with semver.org spec 2.0.0, with at most 18 digits in numbers')
}

function validateCounters(
  errors: FieldErrors,
  path: string,
  member: 'name' | 'counterSet',
  name: string | undefined,
  counters: Readonly<Record<string, unknown>> | undefined,
): void {
  if (name) mustBeLabel(errors, `${path}.${member}`, name)
  else errors.required(`${path}.${member}`)
  const names = Object.keys(counters ?? {})
  if (names.length === 0) errors.required(`${path}.counters`)
  else if (names.length > countersMax) errors.tooMany(`${path}.counters`, names.length, countersMax)
  else for (const counter of names) mustBeLabel(errors, `${path}.counters`, counter)
}

/** A valid key has a domain of 63 characters, a slash and a name of 32. Kubernetes cuts the middle out of a longer one in a field path. */
function shortKey(key: string): string {
  return key.length <= 96 ? key : `${key.slice(0, 47)}...${key.slice(-46)}`
}

function validateCapacity(errors: FieldErrors, path: string, { value, requestPolicy }: DeviceCapacity, isShared: boolean): void {
  if (!requestPolicy) return
  const at = `${path}.requestPolicy`
  if (!isShared) return errors.forbidden(at, 'allowMultipleAllocations must be true')
  const { validValues = [], validRange } = requestPolicy
  if (validValues.length > 0 && validRange)
    return errors.forbidden(at, 'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time')
  // Go prints a pointer that is nil as null.
  if (!requestPolicy.default) {
    if (validValues.length > 0 || validRange) errors.required(`${at}.default`, 'required when validValues or validRange is set')
  } else if (validValues.length > 0) validateValues(errors, `${at}.validValues`, validValues, requestPolicy.default, value)
  else if (validRange) validateRange(errors, `${at}.validRange`, validRange, requestPolicy.default, value)
}

const isMore = (a: string, b: string) => compareAmounts(amountOf(a), amountOf(b)) > 0

function validateValues(errors: FieldErrors, path: string, values: readonly string[], byDefault: string, most: string): void {
  for (const [i, value] of values.entries())
    if (i > 0 && isMore(values[i - 1] ?? '', value)) errors.invalid(`${path}[${i}]`, value, 'values must be sorted in ascending order')
  boundedSet(
    errors,
    path,
    values,
    optionsMax,
    (value) => String(amountOf(value).nanos),
    (at, value) => {
      if (isMore(value, most)) errors.invalid(at, value, `option is larger than capacity value: ${most}`)
    },
  )
  if (!values.some((value) => amountOf(value).nanos === amountOf(byDefault).nanos))
    errors.invalid(path, byDefault, 'default value is not valid according to the requestPolicy')
}

type ValidRange = NonNullable<CapacityRequestPolicy['validRange']>

function validateRange(errors: FieldErrors, path: string, { min, max, step }: ValidRange, byDefault: string, most: string): void {
  if (min === undefined) return errors.required(`${path}.min`, 'required when validRange is defined')
  if (isMore(min, most)) errors.invalid(`${path}.min`, min, `min is larger than capacity value: ${most}`)
  if (isMore(min, byDefault)) errors.invalid(`${path}.default`, byDefault, `default is less than min: ${min}`)
  if (max !== undefined) {
    if (isMore(min, max)) errors.invalid(`${path}.max`, min, `min is larger than max: ${max}`)
    if (isMore(max, most)) errors.invalid(`${path}.max`, max, `max is larger than capacity value: ${most}`)
    if (isMore(byDefault, max)) errors.invalid(`${path}.default`, byDefault, `default is more than max: ${max}`)
  }
  const amounts = Object.entries({ default: byDefault, min, max, step }).flatMap(([name, text]) =>
    text === undefined ? [] : [{ at: `${path}.${name}`, text, nanos: amountOf(text).nanos }],
  )
  const tooFine = amounts.filter(({ nanos }) => nanos % 1_000_000n !== 0n)
  for (const { at, text } of tooFine) errors.invalid(at, text, 'value cannot be represented as a milli value')
  if (step === undefined || tooFine.length > 0) return
  const [start, stride] = [amountOf(min).nanos, amountOf(step).nanos]
  if (stride <= 0n) return errors.invalid(`${path}.step`, step, 'must be greater than zero')
  if (start + stride > amountOf(most).nanos) errors.invalid(`${path}.step`, step, `one step is larger than capacity value: ${most}`)
  const negative = amounts.every(({ nanos }) => nanos % 1_000_000_000n === 0n) ? amounts.filter(({ nanos }) => nanos < 0n) : []
  for (const { at, text } of negative) errors.invalid(at, text, 'must be greater than or equal to 0')
  if (negative.length > 0) return
  for (const value of max === undefined ? [byDefault] : [byDefault, max])
    if ((amountOf(value).nanos - start) % stride !== 0n)
      errors.invalid(`${path}.step`, value, `value is not a multiple of a given step (${step}) from (${min})`)
}

export const resourceSliceRules: KindRules<ResourceSlice> = {
  create: (errors, slice) => validateSlice(errors, slice),
  update(errors, slice, old) {
    validateSlice(errors, slice, old)
    if (slice.spec?.pool?.name !== old.spec?.pool?.name) errors.invalid('spec.pool.name', slice.spec?.pool?.name ?? null, immutable)
    for (const name of ['driver', 'nodeName'] as const)
      if (slice.spec?.[name] !== old.spec?.[name]) errors.invalid(`spec.${name}`, slice.spec?.[name] ?? null, immutable)
  },
  warnings: ({ spec: { driver = '' } = { pool: {} } as ResourceSliceSpec }) =>
    driver === driver.toLowerCase()
      ? []
      : [`spec.driver: driver names should be lowercase; ${JSON.stringify(driver)} contains uppercase characters`],
}
