/** Validates ResourceSlices (resource.k8s.io/v1). */
import type {
  CapacityRequestPolicy,
  Counter,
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
import { nodeSelectorFaults } from '../selectors.js'
import {
  attributeNameFaults,
  bindingFaults,
  boundedList,
  deviceNameFaults,
  driverNameFaults,
  poolNameFaults,
  taintFaults,
  uniqueFaults,
} from './device-parts.js'

const devicesMax = 128
/** The lower limit if devices have taints or counters, which take more space. */
const richDevicesMax = 64
const propertiesMax = 32
const taintsMax = 16
const valueBytesMax = 64
const counterSetsMax = 8
const countersMax = 32
const consumptionsMax = 2
const optionsMax = 10
const number = '(?:0|[1-9]\\d*)'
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
function validateNodeSelection(faults: FieldErrors, path: string, { nodeName, nodeSelector, allNodes }: Placed): number {
  if (nodeName === '') faults.invalid(`${path}.nodeName`, nodeName, 'must be either unset or set to a non-empty string')
  else if (nodeName !== undefined) mustBeSubdomain(faults, `${path}.nodeName`, nodeName)
  if (nodeSelector) nodeSelectorFaults(faults, `${path}.nodeSelector`, nodeSelector)
  if (allNodes === false) faults.invalid(`${path}.allNodes`, allNodes, 'must be either unset or set to true')
  return [nodeName, nodeSelector, allNodes].filter(Boolean).length
}

function sliceFaults(faults: FieldErrors, { spec }: ResourceSlice, old?: ResourceSlice): void {
  const { driver, pool, nodeSelector, perDeviceNodeSelection, devices, sharedCounters } = spec ?? ({} as ResourceSliceSpec)
  driverNameFaults(faults, 'spec.driver', driver)
  poolNameFaults(faults, 'spec.pool.name', pool?.name)
  if ((pool?.resourceSliceCount ?? 0) <= 0)
    faults.invalid('spec.pool.resourceSliceCount', pool?.resourceSliceCount ?? 0, 'must be greater than zero')
  faults.nonNegative('spec.pool.generation', pool?.generation)
  const terms = nodeSelector?.nodeSelectorTerms ?? []
  if (nodeSelector && terms.length !== 1)
    faults.invalid('spec.nodeSelector.nodeSelectorTerms', terms, 'must have exactly one node selector term')
  if (perDeviceNodeSelection === false)
    faults.invalid('spec.perDeviceNodeSelection', perDeviceNodeSelection, 'must be either unset or set to true')
  const places = validateNodeSelection(faults, 'spec', spec ?? {}) + (perDeviceNodeSelection ? 1 : 0)
  const detail = 'exactly one of `nodeName`, `nodeSelector`, `allNodes`, `perDeviceNodeSelection` is required'
  if (places === 0) faults.required('spec', detail)
  else if (places > 1) faults.invalid('spec', undefined, `${detail}, but multiple fields are set`)
  if (sharedCounters && devices) faults.invalid('spec', '', 'only one of `sharedCounters` or `devices` is allowed')
  const isRich = devices?.some(({ taints, consumesCounters }) => taints?.length || consumesCounters?.length)
  boundedList(faults, 'spec.devices', devices, isRich ? richDevicesMax : devicesMax, (at, device) => {
    const before = old?.spec?.devices?.find(({ name }) => name === device.name)
    deviceFaults(faults, at, device, before, perDeviceNodeSelection === true)
  })
  uniqueFaults(
    faults,
    'spec.devices',
    (devices ?? []).map(({ name }) => name),
  )
  boundedList(faults, 'spec.sharedCounters', sharedCounters, counterSetsMax, (at, { name, counters }) => {
    countersFaults(faults, at, 'name', name, counters)
  })
  uniqueFaults(
    faults,
    'spec.sharedCounters',
    (sharedCounters ?? []).map(({ name }) => name),
  )
}

function deviceFaults(faults: FieldErrors, path: string, device: Device, old: Device | undefined, isPlacedAlone: boolean): void {
  const { attributes = {}, capacity = {}, taints, consumesCounters } = device
  deviceNameFaults(faults, `${path}.name`, device.name)
  const properties = Object.keys(attributes).length + Object.keys(capacity).length
  if (properties > propertiesMax)
    faults.invalid(path, properties, `the total number of attributes and capacities must not exceed ${propertiesMax}`)
  for (const [name, attribute] of Object.entries(attributes)) {
    attributeNameFaults(faults, `${path}.attributes`, name)
    attributeFaults(faults, `${path}.attributes[${name}]`, attribute)
  }
  if (!old || !sameJson(capacity, old.capacity ?? {}))
    for (const [name, amount] of Object.entries(capacity)) {
      attributeNameFaults(faults, `${path}.capacity`, name)
      capacityFaults(faults, `${path}.capacity[${name}]`, amount, device.allowMultipleAllocations === true)
    }
  if (!old || !sameJson(taints, old.taints))
    boundedList(faults, `${path}.taints`, taints, taintsMax, (at, taint) => taintFaults(faults, at, taint))
  boundedList(faults, `${path}.consumesCounters`, consumesCounters, consumptionsMax, (at, { counterSet, counters }) => {
    countersFaults(faults, at, 'counterSet', counterSet, counters)
  })
  uniqueFaults(
    faults,
    `${path}.consumesCounters`,
    (consumesCounters ?? []).map(({ counterSet }) => counterSet),
  )
  const isPlaced = device.nodeName !== undefined || device.nodeSelector !== undefined || device.allNodes !== undefined
  if (isPlacedAlone) {
    const places = validateNodeSelection(faults, path, device)
    const detail = 'exactly one of `nodeName`, `nodeSelector`, or `allNodes` is required when `perDeviceNodeSelection` is set to true'
    if (places === 0) faults.required(path, detail)
    else if (places > 1) faults.invalid(path, undefined, detail)
  } else if (isPlaced)
    faults.invalid(path, undefined, '`nodeName`, `nodeSelector` and `allNodes` can only be set if `perDeviceNodeSelection` is set to true')
  bindingFaults(faults, path, device)
}

function attributeFaults(faults: FieldErrors, path: string, { bool, int, string, version: release }: DeviceAttribute): void {
  if ([bool, int, string, release].filter((value) => value !== undefined).length !== 1)
    faults.invalid(path, '', 'exactly one value must be specified')
  for (const [member, text] of [['string', string] as const, ['version', release] as const])
    if (text !== undefined && utf8Length(text) > valueBytesMax) faults.tooLong(`${path}.${member}`, valueBytesMax)
  if (release !== undefined && !version.test(release))
    faults.invalid(`${path}.version`, release, 'must be a string compatible with semver.org spec 2.0.0')
}

function countersFaults(
  faults: FieldErrors,
  path: string,
  member: 'name' | 'counterSet',
  name: string | undefined,
  counters: Readonly<Record<string, Counter>> | undefined,
): void {
  if (name) mustBeLabel(faults, `${path}.${member}`, name)
  else faults.required(`${path}.${member}`)
  const names = Object.keys(counters ?? {})
  if (names.length === 0) faults.required(`${path}.counters`)
  else if (names.length > countersMax) faults.tooMany(`${path}.counters`, names.length, countersMax)
  else for (const counter of names) mustBeLabel(faults, `${path}.counters`, counter)
}

function capacityFaults(faults: FieldErrors, path: string, { value, requestPolicy }: DeviceCapacity, isShared: boolean): void {
  if (!requestPolicy) return
  const at = `${path}.requestPolicy`
  if (!isShared) return faults.forbidden(at, 'allowMultipleAllocations must be true')
  const { validValues = [], validRange } = requestPolicy
  if (validValues.length > 0 && validRange)
    return faults.forbidden(at, 'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time')
  // Go prints a pointer that is nil as null.
  if (!requestPolicy.default) {
    if (validValues.length > 0 || validRange) faults.required(`${at}.default`, 'required when validValues or validRange is set')
  } else if (validValues.length > 0) valuesFaults(faults, `${at}.validValues`, validValues, requestPolicy.default, value)
  else if (validRange) rangeFaults(faults, `${at}.validRange`, validRange, requestPolicy.default, value)
}

const isMore = (a: string, b: string) => compareAmounts(amountOf(a), amountOf(b)) > 0

function valuesFaults(faults: FieldErrors, path: string, values: readonly string[], byDefault: string, most: string): void {
  for (const [i, value] of values.entries())
    if (i > 0 && isMore(values[i - 1] ?? '', value)) faults.invalid(`${path}[${i}]`, value, 'values must be sorted in ascending order')
  boundedList(faults, path, values, optionsMax, (at, value) => {
    if (isMore(value, most)) faults.invalid(at, value, `option is larger than capacity value: ${most}`)
  })
  uniqueFaults(
    faults,
    path,
    values.map((value) => String(amountOf(value).nanos)),
  )
  if (!values.some((value) => amountOf(value).nanos === amountOf(byDefault).nanos))
    faults.invalid(path, byDefault, 'default value is not valid according to the requestPolicy')
}

type ValidRange = NonNullable<CapacityRequestPolicy['validRange']>

function rangeFaults(faults: FieldErrors, path: string, { min, max, step }: ValidRange, byDefault: string, most: string): void {
  if (min === undefined) return faults.required(`${path}.min`, 'required when validRange is defined')
  if (isMore(min, most)) faults.invalid(`${path}.min`, min, `min is larger than capacity value: ${most}`)
  if (isMore(min, byDefault)) faults.invalid(`${path}.min`, byDefault, `default is less than min: ${min}`)
  if (max !== undefined) {
    if (isMore(min, max)) faults.invalid(`${path}.max`, min, `min is larger than max: ${max}`)
    if (isMore(max, most)) faults.invalid(`${path}.max`, max, `max is larger than capacity value: ${most}`)
    if (isMore(byDefault, max)) faults.invalid(`${path}.max`, byDefault, `default is more than max: ${max}`)
  }
  if (step === undefined) return
  const [start, stride] = [amountOf(min).nanos, amountOf(step).nanos]
  if (stride <= 0n) return faults.invalid(`${path}.step`, step, 'must be greater than zero')
  if (start + stride > amountOf(most).nanos) faults.invalid(`${path}.step`, step, `one step is larger than capacity value: ${most}`)
  for (const value of max === undefined ? [byDefault] : [byDefault, max])
    if ((amountOf(value).nanos - start) % stride !== 0n)
      faults.invalid(`${path}.step`, value, `value is not a multiple of a given step (${step}) from (${min})`)
}

export const resourceSliceRules: KindRules<ResourceSlice> = {
  create: (faults, slice) => sliceFaults(faults, slice),
  update(faults, slice, old) {
    sliceFaults(faults, slice, old)
    if (slice.spec?.pool?.name !== old.spec?.pool?.name) faults.invalid('spec.pool.name', slice.spec?.pool?.name ?? null, immutable)
    for (const name of ['driver', 'nodeName'] as const)
      if (slice.spec?.[name] !== old.spec?.[name]) faults.invalid(`spec.${name}`, slice.spec?.[name] ?? null, immutable)
  },
  warnings: ({ spec: { driver = '' } = { pool: {} } as ResourceSliceSpec }) =>
    driver === driver.toLowerCase()
      ? []
      : [`spec.driver: driver names should be lowercase; ${JSON.stringify(driver)} contains uppercase characters`],
}
