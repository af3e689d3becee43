/** Warnings that several kinds share, about deprecated labels and non-canonical values. */
import type { NodeSelectorTerm } from '../types/core-v1.js'
import { formatIp, isMappedIp, parseIp, parseOldIp } from '../ip.js'
import { amountOf } from '../resource-usage/amount.js'
import { labelValueErrors } from './name-errors.js'
import { isLabelValue } from './names.js'

/** Labels of nodes that have other names now, with the version that renamed them. */
const renamed: Readonly<Record<string, readonly [name: string, since: string]>> = {
  'beta.kubernetes.io/arch': ['kubernetes.io/arch', 'v1.14'],
  'beta.kubernetes.io/os': ['kubernetes.io/os', 'v1.14'],
  'failure-domain.beta.kubernetes.io/region': ['topology.kubernetes.io/region', 'v1.17'],
  'failure-domain.beta.kubernetes.io/zone': ['topology.kubernetes.io/zone', 'v1.17'],
  'beta.kubernetes.io/instance-type': ['node.kubernetes.io/instance-type', 'v1.17'],
}

/** Other labels and annotations of nodes that nothing reads any more. */
const outdated: Readonly<Record<string, string>> = {
  'app.kubernetes.io/created-by': 'deprecated since v1.9',
  'scheduler.alpha.kubernetes.io/preferAvoidPods': 'deprecated since v1.22; use Taints and Tolerations instead',
  'node-role.kubernetes.io/master': 'deprecated since v1.20; use "node-role.kubernetes.io/control-plane" instead',
}

function adviceOn(label: string): string | undefined {
  if (Object.hasOwn(outdated, label)) return outdated[label]
  const [name, since] = (Object.hasOwn(renamed, label) && renamed[label]) || []
  return name && `deprecated since ${since}; use "${name}" instead`
}

/** Returns a deprecation warning for a label that the path already names. */
export function labelAdvice(path: string, label: string): string[] {
  const advice = adviceOn(label)
  return advice ? [`${path}: ${advice}`] : []
}

export const stableLabel = (label: string): string | undefined => (Object.hasOwn(renamed, label) ? renamed[label]?.[0] : undefined)

export function oldLabelWarnings(path: string, label: string): string[] {
  const advice = adviceOn(label)
  return advice ? [`${path}: ${label} is ${advice}`] : []
}

/** With `isPreferred`, it also warns about invalid label values, which such a term accepts but can never match. */
export function nodeTermWarnings(path: string, term: NodeSelectorTerm | undefined, isPreferred = false): string[] {
  return (term?.matchExpressions ?? []).flatMap(({ key, values = [] }, i) => {
    const at = `${path}.matchExpressions[${i}]`
    return [
      ...oldLabelWarnings(`${at}.key`, key),
      ...(isPreferred ? values : []).flatMap((value, k) =>
        isLabelValue(value) ? [] : labelValueErrors(value).map((error) => `${at}.values[${k}]: ${value} is invalid, ${error}`),
      ),
    ]
  })
}

/** Warns about a non-canonical IP address, which other software may compare as a string or parse differently (RFC 5952, KEP-4858). */
export function addressWarnings(path: string, address: string | undefined): string[] {
  const ip = address ? parseOldIp(address) : undefined
  if (!ip || formatIp(ip) === address) return []
  if (ip.family === 'IPv6' && !isMappedIp(ip) && parseIp(address ?? ''))
    return [`${path}: IPv6 address "${address}" should be in RFC 5952 canonical format ("${formatIp(ip)}")`]
  const plain = isMappedIp(ip) ? { family: 'IPv4' as const, value: ip.value & 0xffffffffn } : ip
  return [`${path}: non-standard IP address "${address}" is invalid: use "${formatIp(plain)}"`]
}

/** Returns warnings for the load balancer IPs in the status of a Service or Ingress. */
export const balancerWarnings = (status: { loadBalancer?: { ingress?: readonly { ip?: string }[] } } | undefined): string[] =>
  (status?.loadBalancer?.ingress ?? []).flatMap(({ ip }, i) => addressWarnings(`status.loadBalancer.ingress[${i}]`, ip))

export function rangeWarnings(path: string, range: string | undefined): string[] {
  const [address = '', bits] = range?.split('/') ?? []
  const ip = address.includes(':') && bits !== undefined ? parseIp(address) : undefined
  return ip && formatIp(ip) !== address
    ? [`${path}: IPv6 CIDR value "${range}" should be in RFC 5952 canonical format ("${formatIp(ip)}/${bits}")`]
    : []
}

const wholeAmount = /^\d+([kMGTPE]i?)?$/

/** Warns about fractional byte quantities. */
export function fractionWarnings(
  path: string,
  amounts: Readonly<Record<string, string>> | undefined,
  ...names: readonly string[]
): string[] {
  return names
    .filter((name) => isFraction(amounts?.[name]))
    .map((name) => `${path}[${name}]: fractional byte value "${amounts?.[name]}" is invalid, must be an integer`)
}

export function isFraction(amount: string | undefined): boolean {
  return amount !== undefined && !wholeAmount.test(amount) && amountOf(amount).nanos % 1_000_000_000n !== 0n
}
