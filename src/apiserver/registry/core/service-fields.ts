import type { Service, ServicePort, ServiceSpec } from '../../../api/types/core-v1.js'

/** Decides which fields each Service type needs, and which ones an update keeps or drops. */

const typeOf = (spec: ServiceSpec | undefined) => spec?.type ?? 'ClusterIP'

export const needsClusterIp = (spec: ServiceSpec | undefined): boolean => typeOf(spec) !== 'ExternalName'
export const isHeadless = (spec: ServiceSpec | undefined): boolean => spec?.clusterIPs?.[0] === 'None' || spec?.clusterIP === 'None'
export const isLoadBalancer = (spec: ServiceSpec | undefined): boolean => typeOf(spec) === 'LoadBalancer'
export const isExternallyAccessible = (spec: ServiceSpec | undefined): boolean =>
  typeOf(spec) === 'NodePort' || isLoadBalancer(spec) || (typeOf(spec) === 'ClusterIP' && (spec?.externalIPs?.length ?? 0) > 0)

/** Returns true if the type allows node ports. */
export const mayHaveNodePorts = (spec: ServiceSpec | undefined): boolean => typeOf(spec) === 'NodePort' || isLoadBalancer(spec)

/** Returns true if node ports are allocated automatically. */
export const wantsNodePorts = (spec: ServiceSpec | undefined): boolean =>
  typeOf(spec) === 'NodePort' || (isLoadBalancer(spec) && spec?.allocateLoadBalancerNodePorts !== false)

export const needsHealthCheckPort = (spec: ServiceSpec | undefined): boolean =>
  isLoadBalancer(spec) && spec?.externalTrafficPolicy === 'Local'

/** Keeps the allocated IPs and ports that an update omits, if both the old and the new type use them. */
export function keepAllocated(spec: ServiceSpec, old: ServiceSpec): void {
  if (needsClusterIp(spec) && needsClusterIp(old)) {
    if (!spec.clusterIP) set(spec, 'clusterIP', old.clusterIP)
    if (!spec.clusterIPs?.length) set(spec, 'clusterIPs', old.clusterIPs && [...old.clusterIPs])
  }
  if (wantsNodePorts(spec) && wantsNodePorts(old)) keepNodePorts(spec.ports ?? [], old.ports ?? [])
  if (needsHealthCheckPort(spec) && needsHealthCheckPort(old) && !spec.healthCheckNodePort)
    set(spec, 'healthCheckNodePort', old.healthCheckNodePort)
}

/** Matches ports by name, because any other field may have changed. */
function keepNodePorts(ports: readonly ServicePort[], old: readonly ServicePort[]): void {
  const named = new Set(ports.map(({ nodePort }) => nodePort))
  const before = new Map(old.map(({ name = '', nodePort }) => [name, nodePort]))
  for (const port of ports) {
    const kept = before.get(port.name ?? '')
    // The same update may have moved this node port to another port.
    if (!port.nodePort && kept && !named.has(kept)) port.nodePort = kept
  }
}

/** Keeps clusterIP and clusterIPs[0] in sync for clients that know only clusterIP. */
export function alignClusterIps(spec: ServiceSpec, old: ServiceSpec | undefined): void {
  if (!old) {
    if (spec.clusterIP && !spec.clusterIPs?.length) spec.clusterIPs = [spec.clusterIP]
    return
  }
  if (spec.clusterIP === old.clusterIP) {
    if (!spec.clusterIPs?.length) set(spec, 'clusterIPs', old.clusterIPs && [...old.clusterIPs])
    return
  }
  if (!sameList(spec.clusterIPs, old.clusterIPs)) return
  if (spec.clusterIP) spec.clusterIPs = [spec.clusterIP]
  else delete spec.clusterIPs
}

/** Drops the fields that only the old type needed. Fields that this update changes are left for validation to reject. */
export function dropFieldsOfOldType(service: Service, old: Service): void {
  const spec = service.spec ?? {}
  const before = old.spec ?? {}
  if (needsClusterIp(before) && !needsClusterIp(spec)) {
    if (spec.clusterIP === before.clusterIP && sameList(spec.clusterIPs, before.clusterIPs))
      for (const field of ['clusterIP', 'clusterIPs'] as const) delete spec[field]
    if (sameList(spec.ipFamilies, before.ipFamilies)) delete spec.ipFamilies
    dropSame(spec, before, 'ipFamilyPolicy')
    dropSame(spec, before, 'internalTrafficPolicy')
  }
  if (mayHaveNodePorts(before) && !mayHaveNodePorts(spec) && sameNodePorts(spec.ports, before.ports))
    for (const port of spec.ports ?? []) delete port.nodePort
  if (needsHealthCheckPort(before) && !needsHealthCheckPort(spec)) dropSame(spec, before, 'healthCheckNodePort')
  if (isLoadBalancer(before) && !isLoadBalancer(spec)) {
    dropSame(spec, before, 'allocateLoadBalancerNodePorts')
    dropSame(spec, before, 'loadBalancerClass')
    service.status = { ...service.status, loadBalancer: {} }
  }
  if (isExternallyAccessible(before) && !isExternallyAccessible(spec)) dropSame(spec, before, 'externalTrafficPolicy')
}

/** Drops internalTrafficPolicy from an ExternalName Service, as upstream does. An invalid value is left for validation to reject. */
export function dropTrafficPolicy(spec: ServiceSpec): void {
  const { internalTrafficPolicy } = spec
  if (!needsClusterIp(spec) && (internalTrafficPolicy === 'Cluster' || internalTrafficPolicy === 'Local')) delete spec.internalTrafficPolicy
}

function dropSame<K extends keyof ServiceSpec>(spec: ServiceSpec, old: ServiceSpec, field: K): void {
  if (spec[field] === old[field]) delete spec[field]
}

function set<K extends keyof ServiceSpec>(spec: ServiceSpec, field: K, value: ServiceSpec[K] | undefined): void {
  if (value !== undefined) spec[field] = value
}

function sameNodePorts(a: readonly ServicePort[] | undefined, b: readonly ServicePort[] | undefined): boolean {
  const numbers = (ports: readonly ServicePort[] | undefined) => new Set((ports ?? []).flatMap((port) => port.nodePort || []))
  const before = numbers(b)
  return [...numbers(a)].every((port) => before.has(port))
}

export function sameList(a: readonly string[] | undefined, b: readonly string[] | undefined): boolean {
  return (a?.length ?? 0) === (b?.length ?? 0) && (a ?? []).every((item, index) => item === b?.[index])
}
