/** Endpoints (core/v1). */
import type { EndpointAddress, EndpointPort, Endpoints } from '../../types/core-v1.js'
import { sameJson } from '../../same-json.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { isIp, mustBeIp, mustBeLabel, mustBePort, mustBeQualified, mustBeSubdomain } from '../names.js'
import { protocols } from './container-parts.js'
import { addressWarnings } from '../warnings.js'
import { validateSpecialAddress } from './special-address.js'

function validateEndpoints(errors: FieldErrors, { subsets = [] }: Endpoints): void {
  for (const [i, { addresses = [], notReadyAddresses = [], ports = [] }] of subsets.entries()) {
    const at = `subsets[${i}]`
    if (addresses.length === 0 && notReadyAddresses.length === 0) errors.required(at, 'must specify `addresses` or `notReadyAddresses`')
    for (const [j, address] of addresses.entries()) validateAddress(errors, `${at}.addresses[${j}]`, address)
    for (const [j, address] of notReadyAddresses.entries()) validateAddress(errors, `${at}.notReadyAddresses[${j}]`, address)
    for (const [j, port] of ports.entries()) validatePort(errors, `${at}.ports[${j}]`, port, ports.length > 1)
  }
}

function validateAddress(errors: FieldErrors, path: string, { ip = '', hostname, nodeName }: EndpointAddress): void {
  if (!isIp(ip)) mustBeIp(errors, `${path}.ip`, ip)
  if (hostname) mustBeLabel(errors, `${path}.hostname`, hostname)
  if (nodeName !== undefined) mustBeSubdomain(errors, `${path}.nodeName`, nodeName)
  validateSpecialAddress(errors, `${path}.ip`, ip)
}

function validatePort(
  errors: FieldErrors,
  path: string,
  { name, port = 0, protocol, appProtocol }: EndpointPort,
  needsName: boolean,
): void {
  if (name) mustBeLabel(errors, `${path}.name`, name)
  else if (needsName) errors.required(`${path}.name`)
  mustBePort(errors, `${path}.port`, port)
  errors.word(`${path}.protocol`, protocol, protocols)
  if (appProtocol !== undefined) mustBeQualified(errors, `${path}.appProtocol`, appProtocol)
}

export const endpointsRules: KindRules<Endpoints> = {
  create: validateEndpoints,
  update(errors, endpoints, old) {
    if (!sameJson(endpoints.subsets, old.subsets)) validateEndpoints(errors, endpoints)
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
