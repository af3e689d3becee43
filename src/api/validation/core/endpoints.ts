/** Endpoints (core/v1). */
import type { EndpointAddress, EndpointPort, Endpoints } from '../../types/core-v1.js'
import { sameJson } from '../../same-json.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { isIp, mustBeIp, mustBeLabel, mustBePort, mustBeQualified, mustBeSubdomain } from '../names.js'
import { protocols } from './container-parts.js'
import { addressWarnings } from '../warnings.js'
import { specialAddressFaults } from './special-address.js'

function endpointsFaults(faults: FieldErrors, { subsets = [] }: Endpoints): void {
  for (const [i, { addresses = [], notReadyAddresses = [], ports = [] }] of subsets.entries()) {
    const at = `subsets[${i}]`
    if (addresses.length === 0 && notReadyAddresses.length === 0) faults.required(at, 'must specify `addresses` or `notReadyAddresses`')
    for (const [j, address] of addresses.entries()) addressFaults(faults, `${at}.addresses[${j}]`, address)
    for (const [j, address] of notReadyAddresses.entries()) addressFaults(faults, `${at}.notReadyAddresses[${j}]`, address)
    for (const [j, port] of ports.entries()) portFaults(faults, `${at}.ports[${j}]`, port, ports.length > 1)
  }
}

function addressFaults(faults: FieldErrors, path: string, { ip = '', hostname, nodeName }: EndpointAddress): void {
  if (!isIp(ip)) mustBeIp(faults, `${path}.ip`, ip)
  if (hostname) mustBeLabel(faults, `${path}.hostname`, hostname)
  if (nodeName !== undefined) mustBeSubdomain(faults, `${path}.nodeName`, nodeName)
  specialAddressFaults(faults, `${path}.ip`, ip)
}

function portFaults(faults: FieldErrors, path: string, { name, port = 0, protocol, appProtocol }: EndpointPort, needsName: boolean): void {
  if (name) mustBeLabel(faults, `${path}.name`, name)
  else if (needsName) faults.required(`${path}.name`)
  mustBePort(faults, `${path}.port`, port)
  faults.word(`${path}.protocol`, protocol, protocols)
  if (appProtocol !== undefined) mustBeQualified(faults, `${path}.appProtocol`, appProtocol)
}

export const endpointsRules: KindRules<Endpoints> = {
  create: endpointsFaults,
  update(faults, endpoints, old) {
    if (!sameJson(endpoints.subsets, old.subsets)) endpointsFaults(faults, endpoints)
  },
  warnings({ metadata, subsets = [] }) {
    // The endpoints controller writes only canonical addresses.
    if (metadata.labels?.['endpoints.kubernetes.io/managed-by'] === 'endpoint-controller') return []
    return subsets.flatMap((subset, i) =>
      (['addresses', 'notReadyAddresses'] as const).flatMap((list) =>
        (subset[list] ?? []).flatMap(({ ip }, j) => addressWarnings(`subsets[${i}].${list}[${j}].ip`, ip)),
      ),
    )
  },
}
