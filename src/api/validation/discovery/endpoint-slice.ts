/** EndpointSlices (discovery.k8s.io/v1). */
import type { Endpoint, EndpointPort, EndpointSlice } from '../../types/discovery-v1.js'
import { formatIp, parseIp } from '../../ip.js'
import { sameJson } from '../../same-json.js'
import { protocols } from '../core/container-parts.js'
import { validateSpecialAddress } from '../core/special-address.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { isFullyQualified, isIp, isLabel, mustBeIp, mustBeLabel, mustBeLabelValue, mustBeQualified, mustBeSubdomain } from '../names.js'
import { addressWarnings } from '../warnings.js'

const addressTypes = new Set(['FQDN', 'IPv4', 'IPv6'])
const endpointsMax = 1000
const addressesMax = 100
const portsMax = 20_000
const zonesMax = 8
const nodesMax = 8

/** These controllers write only canonical addresses. */
const controllers = new Set(['endpointslice-controller.k8s.io', 'endpointslicemirroring-controller.k8s.io'])

function validateSlice(errors: FieldErrors, slice: EndpointSlice, old?: EndpointSlice): void {
  const { addressType } = slice
  const endpoints = slice.endpoints ?? []
  const ports = slice.ports ?? []
  // An update that changes the type is reported only as a change of an immutable field.
  if (!old || !addressType) errors.word('addressType', addressType, addressTypes)
  if (endpoints.length > endpointsMax) errors.tooMany('endpoints', endpoints.length, endpointsMax)
  // Unchanged endpoints were validated before, possibly by older rules.
  else if (!old || !sameJson(endpoints, old.endpoints ?? []))
    for (const [i, endpoint] of endpoints.entries()) validateEndpoint(errors, `endpoints[${i}]`, endpoint, addressType)
  if (ports.length > portsMax) return errors.tooMany('ports', ports.length, portsMax)
  const names = new Set<string>()
  for (const [i, port] of ports.entries()) validatePort(errors, `ports[${i}]`, port, names)
}

function validateEndpoint(errors: FieldErrors, path: string, endpoint: Endpoint, addressType: string): void {
  const { nodeName, hostname, hints, deprecatedTopology = {} } = endpoint
  const addresses = endpoint.addresses ?? []
  if (addresses.length === 0) errors.required(`${path}.addresses`, 'must contain at least 1 address')
  else if (addresses.length > addressesMax) errors.tooMany(`${path}.addresses`, addresses.length, addressesMax)
  for (const [i, address] of addresses.entries()) {
    const at = `${path}.addresses[${i}]`
    // Addresses of an unknown type cannot be validated.
    if (!addressTypes.has(addressType)) continue
    if (addressType === 'FQDN') validateDomain(errors, at, address)
    else if (!isIp(address)) mustBeIp(errors, at, address)
    else if (addressType === 'IPv6' && canonical(address) !== address)
      errors.invalid(at, address, `must be in canonical form ("${canonical(address)}")`)
    else {
      if (parseIp(address)?.family !== addressType) errors.invalid(`${path}.addresses`, address, `must be an ${addressType} address`)
      validateSpecialAddress(errors, at, address)
    }
  }
  if (nodeName !== undefined) mustBeSubdomain(errors, `${path}.nodeName`, nodeName)
  if (hostname !== undefined) mustBeLabel(errors, `${path}.hostname`, hostname)
  const topology = Object.keys(deprecatedTopology)
  if (topology.length > 16) errors.tooMany(`${path}.deprecatedTopology`, topology.length, 16)
  for (const key of topology) mustBeQualified(errors, `${path}.deprecatedTopology`, key)
  if (hints) validateHints(errors, `${path}.hints`, hints)
}

/** EndpointSlices require IPv6 addresses in canonical form (RFC 5952). */
function canonical(address: string): string | undefined {
  const ip = parseIp(address)
  return ip && formatIp(ip)
}

/** Requires at least two labels and ignores a trailing dot. */
function validateDomain(errors: FieldErrors, path: string, domain: string): void {
  const name = domain.endsWith('.') ? domain.slice(0, -1) : domain
  if (domain === '') errors.required(path)
  else if (!isFullyQualified(name, 2)) errors.invalid(path, domain, 'should be a domain with at least two segments separated by dots')
  else for (const label of name.split('.')) if (!isLabel(label)) mustBeLabel(errors, path, label)
}

function validateHints(errors: FieldErrors, path: string, { forZones = [], forNodes = [] }: NonNullable<Endpoint['hints']>): void {
  for (const [kind, list, max] of [['forZones', forZones, zonesMax] as const, ['forNodes', forNodes, nodesMax] as const]) {
    if (list.length > max) return errors.tooMany(`${path}.${kind}`, list.length, max)
    for (const [i, { name = '' }] of list.entries()) {
      const at = `${path}.${kind}[${i}].name`
      if (list.findIndex((each) => each.name === name) < i) errors.duplicate(at, name)
      if (kind === 'forZones') mustBeLabelValue(errors, at, name)
      else mustBeSubdomain(errors, at, name)
    }
  }
}

function validatePort(errors: FieldErrors, path: string, { name = '', protocol, appProtocol }: EndpointPort, names: Set<string>): void {
  if (name !== '' && !isLabel(name)) mustBeLabel(errors, `${path}.name`, name)
  if (names.has(name)) errors.duplicate(`${path}.name`, name)
  names.add(name)
  if (protocol === undefined) errors.required(`${path}.protocol`)
  else errors.optionalWord(`${path}.protocol`, protocol, protocols)
  if (appProtocol !== undefined) mustBeQualified(errors, `${path}.appProtocol`, appProtocol)
}

export const endpointSliceRules: KindRules<EndpointSlice> = {
  create: (errors, slice) => validateSlice(errors, slice),
  update(errors, slice, old) {
    validateSlice(errors, slice, old)
    if (slice.addressType !== old.addressType) errors.invalid('addressType', slice.addressType, immutable)
  },
  warnings({ metadata, addressType, endpoints }, old) {
    const isOurs = controllers.has(metadata.labels?.['endpointslice.kubernetes.io/managed-by'] ?? '')
    return [
      ...(addressType === 'FQDN' && !old ? ['spec.addressType: FQDN endpoints are deprecated'] : []),
      ...(isOurs ? [] : (endpoints ?? [])).flatMap(({ addresses }, i) =>
        (addresses ?? []).flatMap((address, j) => addressWarnings(`endpoints[${i}].addresses[${j}]`, address)),
      ),
    ]
  },
}
