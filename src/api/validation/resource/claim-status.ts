/** Validates the status of ResourceClaims (KEP-4381, KEP-4817). */
import type { AllocatedDeviceStatus, AllocationResult, NetworkDeviceData, ResourceClaim } from '../../types/resource-v1.js'
import { formatIp, parseCidr, parseIp } from '../../ip.js'
import { sameJson } from '../../same-json.js'
import { validateStandardConditions } from '../conditions.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import { utf8Length } from '../names.js'
import { validateNodeSelector } from '../selectors.js'
import {
  validateBinding,
  boundedList,
  boundedSet,
  validateCapacities,
  validateConfiguration,
  validateDeviceName,
  validateDeviceToleration,
  validateDriverName,
  listMax,
  validatePoolName,
  validateRawObject,
  requestNames,
  validateRequestReference,
  validateRequestReferences,
  validateShare,
  validateSkippedOperations,
  validateUnique,
} from './device-parts.js'

const consumersMax = 256
const conditionsMax = 8
const addressesMax = 16
const interfaceLengthMax = 256
const hardwareLengthMax = 128
const configSources = new Set(['FromClaim', 'FromClass'])

interface DeviceId {
  readonly driver?: string
  readonly pool?: string
  readonly device?: string
  readonly shareID?: string
}
const idOf = ({ driver, pool, device, shareID = '' }: DeviceId) => JSON.stringify([driver, pool, device, shareID])

export function validateClaimStatus(errors: FieldErrors, { metadata, spec, status = {} }: ResourceClaim, old: ResourceClaim): void {
  const { reservedFor = [], allocation, devices = [] } = status
  const before = old.status?.allocation
  boundedSet(
    errors,
    'status.reservedFor',
    reservedFor,
    consumersMax,
    ({ uid = '' }) => uid,
    (at, { resource, name, uid }) => {
      for (const [member, text] of Object.entries({ resource, name, uid })) if (!text) errors.required(`${at}.${member}`)
    },
  )
  const known = new Set((allocation?.devices?.results ?? []).map(idOf))
  const storedIps = new Set(old.status?.devices?.flatMap(({ networkData }) => networkData?.ips ?? []))
  for (const [i, device] of devices.entries()) {
    validateDeviceStatus(errors, `status.devices[${i}]`, device, known)
    if (device.networkData) validateNetworkData(errors, `status.devices[${i}].networkData`, device.networkData, storedIps)
  }
  validateUnique(errors, 'status.devices', devices.map(idOf))
  if (reservedFor.length > 0 && !allocation) errors.forbidden('status.reservedFor', 'may not be specified when `allocated` is not set')
  // A ResourceClaim that is being deleted cannot get new consumers.
  else if (metadata.deletionTimestamp && reservedFor.some((one) => !old.status?.reservedFor?.some((other) => sameJson(one, other))))
    errors.forbidden('status.reservedFor', 'new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set')
  if (before && allocation) {
    if (!sameJson(allocation, before)) errors.invalid('status.allocation', allocation, immutable)
  } else if (allocation) validateAllocation(errors, 'status.allocation', allocation, requestNames(spec?.devices ?? {}))
}

function validateAllocation(
  errors: FieldErrors,
  path: string,
  { devices = {}, nodeSelector }: AllocationResult,
  known: ReadonlySet<string>,
): void {
  boundedList(errors, `${path}.devices.results`, devices.results, listMax, (at, result) => {
    validateRequestReference(errors, `${at}.request`, result.request, known)
    validateDriverName(errors, `${at}.driver`, result.driver)
    validatePoolName(errors, `${at}.pool`, result.pool)
    validateDeviceName(errors, `${at}.device`, result.device)
    validateBinding(errors, at, result)
    for (const [i, toleration] of (result.tolerations ?? []).entries())
      validateDeviceToleration(errors, `${at}.tolerations[${i}]`, toleration)
    validateShare(errors, `${at}.shareID`, result.shareID)
    validateCapacities(errors, `${at}.consumedCapacity`, result.consumedCapacity)
    validateSkippedOperations(errors, `${at}.skipNodeOperations`, result.skipNodeOperations)
  })
  boundedList(errors, `${path}.devices.config`, devices.config, 2 * listMax, (at, config) => {
    errors.word(`${at}.source`, config.source, configSources)
    validateRequestReferences(errors, `${at}.requests`, config.requests, known)
    validateConfiguration(errors, at, config)
  })
  if (nodeSelector) validateNodeSelector(errors, `${path}.nodeSelector`, nodeSelector)
}

function validateDeviceStatus(errors: FieldErrors, path: string, device: AllocatedDeviceStatus, allocated: ReadonlySet<string>): void {
  const { data } = device
  const conditions = device.conditions ?? []
  validateDriverName(errors, `${path}.driver`, device.driver)
  validatePoolName(errors, `${path}.pool`, device.pool)
  validateDeviceName(errors, `${path}.device`, device.device)
  validateShare(errors, `${path}.shareID`, device.shareID)
  if (!allocated.has(idOf(device))) errors.invalid(path, idOf(device), 'must be an allocated device in the claim')
  if (conditions.length > conditionsMax) errors.tooMany(`${path}.conditions`, conditions.length, conditionsMax)
  validateStandardConditions(errors, `${path}.conditions`, conditions)
  if (data !== undefined && data !== null) validateRawObject(errors, `${path}.data`, data)
}

/** An address that an earlier release stored can keep its form. */
function validateNetworkData(errors: FieldErrors, at: string, networkData: NetworkDeviceData, storedIps: ReadonlySet<string>): void {
  const { interfaceName = '', hardwareAddress = '', ips = [] } = networkData
  if (utf8Length(interfaceName) > interfaceLengthMax) errors.tooLong(`${at}.interfaceName`, interfaceLengthMax)
  if (utf8Length(hardwareAddress) > hardwareLengthMax) errors.tooLong(`${at}.hardwareAddress`, hardwareLengthMax)
  boundedSet(errors, `${at}.ips`, ips, addressesMax, String, (place, ip) => {
    const [range, address] = [parseCidr(ip), parseIp(ip.split('/')[0] ?? '')]
    if (!range || !address) return errors.invalid(place, ip, 'must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)')
    const canonical = `${formatIp(address)}/${range.prefix}`
    if (ip !== canonical && !storedIps.has(ip)) errors.invalid(place, ip, `must be in canonical form ("${canonical}")`)
  })
}
