/** IPAddresses and ServiceCIDRs (networking.k8s.io/v1, KEP-1880). */
import type { IPAddress, ServiceCIDR } from '../../types/networking-v1.js'
import { formatIp, parseCidr } from '../../ip.js'
import { sameJson } from '../../same-json.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeCidr, mustBePathSegment, mustBeSubdomain } from '../names.js'

function addressFaults(faults: FieldErrors, { spec }: IPAddress): void {
  const parent = spec?.parentRef
  if (!parent) return faults.required('spec.parentRef')
  const { group, resource, namespace, name: of } = parent
  if (group) mustBeSubdomain(faults, 'spec.parentRef.group', group)
  if (!resource) faults.required('spec.parentRef.resource')
  else mustBePathSegment(faults, 'spec.parentRef.resource', resource)
  if (!of) faults.required('spec.parentRef.name')
  else mustBePathSegment(faults, 'spec.parentRef.name', of)
  if (namespace) mustBePathSegment(faults, 'spec.parentRef.namespace', namespace)
}

export const ipAddressRules: KindRules<IPAddress> = {
  create: addressFaults,
  update(faults, address, old) {
    addressFaults(faults, address)
    if (!sameJson(address.spec?.parentRef, old.spec?.parentRef)) faults.invalid('spec.parentRef', address.spec?.parentRef, immutable)
  },
}

function rangesFaults(faults: FieldErrors, { spec }: ServiceCIDR): void {
  const cidrs = spec?.cidrs ?? []
  if (cidrs.length === 0) return faults.required('spec.cidrs', 'at least one CIDR required')
  if (cidrs.length > 2) return faults.invalid('spec.cidrs', cidrs, 'may only hold up to 2 values')
  for (const [i, cidr] of cidrs.entries()) canonicalRangeFaults(faults, `spec.cidrs[${i}]`, cidr)
  const [first, second] = cidrs.map((cidr) => parseCidr(cidr)?.family)
  if (first && first === second) faults.invalid('spec.cidrs', cidrs, 'may specify no more than one CIDR for each IP family')
}

function canonicalRangeFaults(faults: FieldErrors, path: string, cidr: string): void {
  const range = parseCidr(cidr)
  if (!range) mustBeCidr(faults, path, cidr)
  else if (`${formatIp({ family: range.family, value: range.first })}/${range.prefix}` !== cidr)
    faults.invalid(path, cidr, 'must be the network address in canonical form')
}

export const serviceCidrRules: KindRules<ServiceCIDR> = {
  create: rangesFaults,
  update(faults, range, old) {
    const [now = [], before = []] = [range.spec?.cidrs, old.spec?.cidrs]
    // A second family may be added to the first.
    const grows = before.length === 1 && now.length === 2
    if (!grows && now.length !== before.length) return faults.invalid('spec.cidrs', now, immutable)
    for (const [i, cidr] of before.entries()) if (now[i] !== cidr) faults.invalid(`spec.cidrs[${i}]`, now[i], immutable)
    if (grows) rangesFaults(faults, range)
  },
  status() {},
}
