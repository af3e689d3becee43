import type { IpFamily } from '../../api/ip.js'
import { parseIp } from '../../api/ip.js'
import type { Service, ServiceSpec } from '../../api/types/core-v1.js'
import { validateClusterIps } from '../../api/validation/core/service-addresses.js'
import { FieldErrors } from '../../api/validation/field-errors.js'
import { needsClusterIp, sameList } from '../registry/core/service-fields.js'

const policyPath = 'spec.ipFamilyPolicy'
const isSelectorless = (spec: ServiceSpec) => spec.clusterIP === 'None' && Object.keys(spec.selector ?? {}).length === 0

/**
 * Defaults ipFamilyPolicy and ipFamilies from the spec, the old Service and the cluster's IP families (KEP-563). Adds a field error for any
 * configuration that the cluster cannot provide. ExternalName Services are skipped.
 */
export function fillFamilies(errors: FieldErrors, service: Service, old: Service | undefined, available: readonly IpFamily[]): void {
  const spec = (service.spec ??= {})
  if (!needsClusterIp(spec) || (old && isSettled(spec, old.spec ?? {}))) return
  spec.ipFamilyPolicy ??= old?.spec?.ipFamilyPolicy ?? (isSelectorless(spec) ? 'RequireDualStack' : 'SingleStack')
  validateClusterIps(errors, spec)
  if (errors.count > 0) return
  if (old) shrink(errors, spec, old.spec ?? {})
  if (spec.ipFamilyPolicy === 'SingleStack')
    for (const [field, what] of [
      ['clusterIPs', 'cluster IPs'],
      ['ipFamilies', 'IP families'],
    ] as const)
      if (spec[field]?.length === 2)
        errors.invalid(
          policyPath,
          spec.ipFamilyPolicy,
          `must be 'RequireDualStack' or 'PreferDualStack' when multiple ${what} are specified`,
        )
  const families = [...((spec.ipFamilies ?? []) as IpFamily[])]
  for (const [index, address] of (spec.clusterIPs ?? []).entries()) {
    const family = parseIp(address)?.family
    if (!family || index < families.length) continue
    if (available.includes(family)) families.push(family)
    else errors.invalid(`spec.clusterIPs[${index}]`, spec.clusterIPs, `${family} is not configured on this cluster`)
  }
  // A headless Service without a selector can have endpoints of any family, so both are allowed.
  if (!isSelectorless(spec)) mustBeAvailable(errors, spec, families, available)
  if (errors.count > 0) return
  const isDual = spec.ipFamilyPolicy !== 'SingleStack' && (isSelectorless(spec) || available.length > 1)
  const [first = available[0] ?? 'IPv4', second] = families
  if (second) spec.ipFamilies = families
  else spec.ipFamilies = isDual ? [first, first === 'IPv4' ? 'IPv6' : 'IPv4'] : [first]
}

/** Returns true for an unchanged PreferDualStack Service, which keeps its families even if the cluster's families change. */
function isSettled(spec: ServiceSpec, old: ServiceSpec): boolean {
  return (
    spec.type === old.type &&
    spec.ipFamilyPolicy === 'PreferDualStack' &&
    old.ipFamilyPolicy === 'PreferDualStack' &&
    sameList(spec.clusterIPs, old.clusterIPs) &&
    sameList(spec.ipFamilies, old.ipFamilies)
  )
}

/** Removes the secondary IP and family if the policy is SingleStack. Omitting them with any other policy is an error. */
function shrink(errors: FieldErrors, spec: ServiceSpec, old: ServiceSpec): void {
  if (spec.ipFamilyPolicy === 'SingleStack') {
    if (sameList(spec.clusterIPs, old.clusterIPs)) spec.clusterIPs?.splice(1)
    if (sameList(spec.ipFamilies, old.ipFamilies)) spec.ipFamilies?.splice(1)
    return
  }
  const lost = (now: readonly string[] = [], before: readonly string[] = []) => now.length > 0 && now.length < before.length
  if (lost(spec.clusterIPs, old.clusterIPs) || lost(spec.ipFamilies, old.ipFamilies))
    errors.invalid(policyPath, spec.ipFamilyPolicy, "must be 'SingleStack' to remove the secondary cluster IP or IP family")
}

function mustBeAvailable(errors: FieldErrors, spec: ServiceSpec, families: readonly IpFamily[], available: readonly IpFamily[]): void {
  if (errors.count > 0) return
  if (spec.ipFamilyPolicy === 'RequireDualStack' && available.length < 2)
    errors.invalid(policyPath, spec.ipFamilyPolicy, 'this cluster is not configured for dual-stack services')
  for (const [index, family] of families.entries())
    if (!available.includes(family)) errors.invalid(`spec.ipFamilies[${index}]`, family, 'not configured on this cluster')
}
