/** Validates the consistency and immutability of a Service's cluster IPs and IP families (KEP-563). */
import { repeatedIndexes } from '../../lists.js'
import type { ServiceSpec } from '../../types/core-v1.js'
import { parseIp } from '../../ip.js'
import type { FieldErrors } from '../field-errors.js'
import { isIp, mustBeIp } from '../names.js'

const families = new Set(['IPv4', 'IPv6'])
const policies = new Set(['PreferDualStack', 'RequireDualStack', 'SingleStack'])
const isHeadless = ({ clusterIPs }: ServiceSpec) => clusterIPs?.length === 1 && clusterIPs[0] === 'None'

export function validateClusterIps(errors: FieldErrors, spec: ServiceSpec): void {
  if (spec.type === 'ExternalName') return
  const { clusterIP = '', clusterIPs = [], ipFamilies = [] } = spec
  const path = 'spec.clusterIPs'
  if (clusterIP !== '') {
    if (clusterIPs.length === 0) errors.required(path)
    else if (clusterIPs[0] !== clusterIP) errors.invalid(path, clusterIPs, 'first value must match `clusterIP`')
  } else if (clusterIPs.length > 0) errors.invalid(path, clusterIPs, 'must be empty when `clusterIP` is not specified')
  const repeated = repeatedIndexes(ipFamilies)
  for (const [i, family] of ipFamilies.entries()) {
    if (!families.has(family)) errors.notSupported(`spec.ipFamilies[${i}]`, family, families)
    if (repeated.has(i)) errors.duplicate(`spec.ipFamilies[${i}]`, family)
  }
  errors.optionalWord('spec.ipFamilyPolicy', spec.ipFamilyPolicy, policies)
  let odd = false
  for (const [i, ip] of clusterIPs.entries()) {
    if (i === 0 && ip === 'None') {
      if (clusterIPs.length === 1) continue
      odd = true
      errors.invalid(path, clusterIPs, "'None' must be the first and only value")
    } else if (!isIp(ip)) {
      odd = true
      mustBeIp(errors, `${path}[${i}]`, ip)
    }
  }
  if (clusterIPs.length > 2) errors.invalid(path, clusterIPs, 'may only hold up to 2 values')
  if (odd) return
  const found = clusterIPs.map((ip) => parseIp(ip)?.family)
  if (clusterIPs.length > 1 && new Set(found).size < 2)
    errors.invalid(path, clusterIPs, 'may specify no more than one IP for each IP family')
  if (isHeadless(spec)) return
  for (const [i, family] of ipFamilies.entries())
    if (i < found.length && families.has(family) && found[i] !== family)
      errors.invalid(`${path}[${i}]`, clusterIPs[i], `expected an ${family} value as indicated by \`ipFamilies[${i}]\``)
}

/** A secondary cluster IP may be added or removed. The primary is immutable, unless the old or new type is ExternalName. */
export function clusterIpsUpdate(errors: FieldErrors, spec: ServiceSpec, old: ServiceSpec): void {
  if (spec.type === 'ExternalName' || old.type === 'ExternalName') return
  const [now = [], before = []] = [spec.clusterIPs, old.clusterIPs]
  if (!(isHeadless(spec) && isHeadless(old))) listUpdate(errors, 'spec.clusterIPs', now, before, spec.ipFamilyPolicy, false)
  if (isHeadless(spec) || isHeadless(old)) return
  listUpdate(errors, 'spec.ipFamilies', spec.ipFamilies ?? [], old.ipFamilies ?? [], spec.ipFamilyPolicy, true)
}

function listUpdate(
  errors: FieldErrors,
  path: string,
  now: readonly string[],
  before: readonly string[],
  policy: string | undefined,
  atFirst: boolean,
): void {
  const changed = 'may not change once set'
  const one = atFirst ? 'ipFamily' : 'clusterIP'
  if (now.length === before.length) {
    for (const [i, value] of before.entries()) if (value !== now[i]) errors.invalid(`${path}[${atFirst ? 0 : i}]`, now, changed)
    return
  }
  if (before.length > 0 && now.length > 0 && now[0] !== before[0]) errors.invalid(`${path}[0]`, now, changed)
  if (now.length > before.length) return
  if (now.length === 0) errors.invalid(`${path}[0]`, now, `primary ${one} can not be unset`)
  else if (now.length === 1 && policy !== 'SingleStack')
    errors.invalid('spec.ipFamilyPolicy', policy ?? null, `must be set to 'SingleStack' when releasing the secondary ${one}`)
}
