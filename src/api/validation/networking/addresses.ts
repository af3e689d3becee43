/** IPAddresses and ServiceCIDRs (networking.k8s.io/v1, KEP-1880). */
import type { IPAddress, ServiceCIDR } from '../../types/networking-v1.js'
import { formatIp, parseCidr } from '../../ip.js'
import { sameJson } from '../../same-json.js'
import { type FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { mustBeCidr, mustBePathSegment, mustBeSubdomain } from '../names.js'

function validateAddress(errors: FieldErrors, { spec }: IPAddress): void {
  const parent = spec?.parentRef
  if (!parent) return errors.required('spec.parentRef')
  const { group, resource, namespace, name: of } = parent
  if (group) mustBeSubdomain(errors, 'spec.parentRef.group', group)
  if (!resource) errors.required('spec.parentRef.resource')
  else mustBePathSegment(errors, 'spec.parentRef.resource', resource)
  if (!of) errors.required('spec.parentRef.name')
  else mustBePathSegment(errors, 'spec.parentRef.name', of)
  if (namespace) mustBePathSegment(errors, 'spec.parentRef.namespace', namespace)
}

export const ipAddressRules: KindRules<IPAddress> = {
  create: validateAddress,
  update(errors, address, old) {
    validateAddress(errors, address)
    if (!sameJson(address.spec?.parentRef, old.spec?.parentRef)) errors.invalid('spec.parentRef', address.spec?.parentRef, immutable)
  },
}

function validateRanges(errors: FieldErrors, { spec }: ServiceCIDR): void {
  const cidrs = spec?.cidrs ?? []
  if (cidrs.length === 0) return errors.required('spec.cidrs', 'at least one CIDR required')
  if (cidrs.length > 2) return errors.invalid('spec.cidrs', cidrs, 'may only hold up to 2 values')
  for (const [i, cidr] of cidrs.entries()) validateCanonicalRange(errors, `spec.cidrs[${i}]`, cidr)
  const [first, second] = cidrs.map((cidr) => parseCidr(cidr)?.family)
  if (first && first === second) errors.invalid('spec.cidrs', cidrs, 'may specify no more than one CIDR for each IP family')
}

function validateCanonicalRange(errors: FieldErrors, path: string, cidr: string): void {
  const range = parseCidr(cidr)
  if (!range) mustBeCidr(errors, path, cidr)
  else if (`${formatIp({ family: range.family, value: range.first })}/${range.prefix}` !== cidr)
    errors.invalid(path, cidr, 'must be the network address in canonical form')
}

export const serviceCidrRules: KindRules<ServiceCIDR> = {
  create: validateRanges,
  update(errors, range, old) {
    const [now = [], before = []] = [range.spec?.cidrs, old.spec?.cidrs]
    // A second family may be added to the first.
    const grows = before.length === 1 && now.length === 2
    if (!grows && now.length !== before.length) return errors.invalid('spec.cidrs', now, immutable)
    for (const [i, cidr] of before.entries()) if (now[i] !== cidr) errors.invalid(`spec.cidrs[${i}]`, now[i], immutable)
    if (grows) validateRanges(errors, range)
  },
  status() {},
}
