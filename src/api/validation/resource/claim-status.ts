/** Validates the status of ResourceClaims (KEP-4381, KEP-4817). */
import type { AllocatedDeviceStatus, AllocationResult, ResourceClaim } from '../../types/resource-v1.js'
import { parseCidr } from '../../ip.js'
import { sameJson } from '../../same-json.js'
import { validateStandardConditions } from '../conditions.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import { utf8Length } from '../names.js'
import { nodeSelectorFaults } from '../selectors.js'
import {
  bindingFaults,
  boundedList,
  configurationFaults,
  deviceNameFaults,
  deviceTolerationFaults,
  driverNameFaults,
  listMax,
  poolNameFaults,
  rawObjectFaults,
  requestNames,
  requestReferenceFaults,
  requestReferencesFaults,
  shareFaults,
  uniqueFaults,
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

export function claimStatusFaults(faults: FieldErrors, { metadata, spec, status = {} }: ResourceClaim, old: ResourceClaim): void {
  const { reservedFor = [], allocation, devices = [] } = status
  const before = old.status?.allocation
  boundedList(faults, 'status.reservedFor', reservedFor, consumersMax, (at, { resource, name, uid }) => {
    for (const [member, text] of Object.entries({ resource, name, uid })) if (!text) faults.required(`${at}.${member}`)
  })
  uniqueFaults(
    faults,
    'status.reservedFor',
    reservedFor.map(({ uid = '' }) => uid),
  )
  const known = new Set((allocation?.devices?.results ?? []).map(idOf))
  for (const [i, device] of devices.entries()) deviceStatusFaults(faults, `status.devices[${i}]`, device, known)
  uniqueFaults(faults, 'status.devices', devices.map(idOf))
  if (reservedFor.length > 0 && !allocation) faults.forbidden('status.reservedFor', 'may not be specified when `allocated` is not set')
  // A ResourceClaim that is being deleted cannot get new consumers.
  else if (metadata.deletionTimestamp && reservedFor.some((one) => !old.status?.reservedFor?.some((other) => sameJson(one, other))))
    faults.forbidden('status.reservedFor', 'new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set')
  if (before && allocation) {
    if (!sameJson(allocation, before)) faults.invalid('status.allocation', allocation, immutable)
  } else if (allocation) allocationFaults(faults, 'status.allocation', allocation, requestNames(spec?.devices ?? {}))
}

function allocationFaults(
  faults: FieldErrors,
  path: string,
  { devices = {}, nodeSelector }: AllocationResult,
  known: ReadonlySet<string>,
): void {
  boundedList(faults, `${path}.devices.results`, devices.results, listMax, (at, result) => {
    requestReferenceFaults(faults, `${at}.request`, result.request, known)
    driverNameFaults(faults, `${at}.driver`, result.driver)
    poolNameFaults(faults, `${at}.pool`, result.pool)
    deviceNameFaults(faults, `${at}.device`, result.device)
    bindingFaults(faults, at, result)
    for (const [i, toleration] of (result.tolerations ?? []).entries())
      deviceTolerationFaults(faults, `${at}.tolerations[${i}]`, toleration)
    shareFaults(faults, `${at}.shareID`, result.shareID)
  })
  boundedList(faults, `${path}.devices.config`, devices.config, 2 * listMax, (at, config) => {
    faults.word(`${at}.source`, config.source, configSources)
    requestReferencesFaults(faults, `${at}.requests`, config.requests, known)
    configurationFaults(faults, at, config)
  })
  if (nodeSelector) nodeSelectorFaults(faults, `${path}.nodeSelector`, nodeSelector)
}

function deviceStatusFaults(faults: FieldErrors, path: string, device: AllocatedDeviceStatus, allocated: ReadonlySet<string>): void {
  const { data, networkData } = device
  const conditions = device.conditions ?? []
  driverNameFaults(faults, `${path}.driver`, device.driver)
  poolNameFaults(faults, `${path}.pool`, device.pool)
  deviceNameFaults(faults, `${path}.device`, device.device)
  shareFaults(faults, `${path}.shareID`, device.shareID)
  if (!allocated.has(idOf(device))) faults.invalid(path, idOf(device), 'must be an allocated device in the claim')
  if (conditions.length > conditionsMax) faults.tooMany(`${path}.conditions`, conditions.length, conditionsMax)
  validateStandardConditions(faults, `${path}.conditions`, conditions)
  if (data !== undefined && data !== null) rawObjectFaults(faults, `${path}.data`, data)
  if (!networkData) return
  const at = `${path}.networkData`
  const { interfaceName = '', hardwareAddress = '', ips = [] } = networkData
  if (utf8Length(interfaceName) > interfaceLengthMax) faults.tooLong(`${at}.interfaceName`, interfaceLengthMax)
  if (utf8Length(hardwareAddress) > hardwareLengthMax) faults.tooLong(`${at}.hardwareAddress`, hardwareLengthMax)
  boundedList(faults, `${at}.ips`, ips, addressesMax, (place, ip) => {
    if (!parseCidr(ip)) faults.invalid(place, ip, 'must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)')
  })
  uniqueFaults(faults, `${at}.ips`, ips)
}
