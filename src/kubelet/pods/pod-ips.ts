import { ipFamilyOf } from '../../api/ip-families.js'

/** Returns a pod's IPs with the family of the node's primary IP first, because `status.podIP` must have the family of `status.hostIP`. */
export function inNodeOrder(podIps: readonly string[], [primary]: readonly string[]): readonly string[] {
  if (primary === undefined || podIps.length < 2) return podIps
  const isSecondary = (ip: string): number => Number(ipFamilyOf(ip) !== ipFamilyOf(primary))
  return podIps.toSorted((a, b) => isSecondary(a) - isSecondary(b))
}
