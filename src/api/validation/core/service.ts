/** Validates Services (core/v1). Cluster IPs and node ports are allocated afterward, so they may be absent. */
import { append } from '../../lists.js'
import type { LoadBalancerIngress, Service, ServicePort, ServiceSpec } from '../../types/core-v1.js'
import { parseIp } from '../../ip.js'
import type { FieldErrors } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import { addressWarnings, balancerWarnings, rangeWarnings } from '../warnings.js'
import {
  isIp,
  mustBeCidr,
  mustBeIp,
  mustBeLabel,
  mustBeLabels,
  mustBePort,
  mustBePortOrName,
  mustBeQualified,
  mustBeSubdomain,
} from '../names.js'
import { protocols } from './container-parts.js'
import { validateClusterIps, clusterIpsUpdate } from './service-addresses.js'
import { validateSpecialAddress } from './special-address.js'

const affinities = new Set(['ClientIP', 'None'])
const types = new Set(['ClusterIP', 'ExternalName', 'LoadBalancer', 'NodePort'])
const trafficPolicies = new Set(['Cluster', 'Local'])
const distributions = new Set(['PreferClose', 'PreferSameNode', 'PreferSameZone'])
const ipModes = new Set(['Proxy', 'VIP'])
const affinitySecondsMax = 86400
const sourceRanges = 'service.beta.kubernetes.io/load-balancer-source-ranges'
const topologyHints = 'service.kubernetes.io/topology-aware-hints'
const topologyMode = 'service.kubernetes.io/topology-mode'

const isHeadless = ({ clusterIPs }: ServiceSpec) => clusterIPs?.length === 1 && clusterIPs[0] === 'None'

function validateService(errors: FieldErrors, service: Service): void {
  const { metadata, spec = {} } = service
  const hints = metadata.annotations?.[topologyHints]
  const mode = metadata.annotations?.[topologyMode]
  if (mode !== undefined && hints !== undefined && mode !== hints)
    errors.invalid(`metadata.annotations[${topologyMode}]`, mode, `must match annotations[${topologyHints}] when both are specified`)
  if (!spec.ports?.length && !isHeadless(spec) && spec.type !== 'ExternalName') errors.required('spec.ports')
  validateType(errors, spec)
  validatePorts(errors, spec)
  mustBeLabels(errors, 'spec.selector', spec.selector)
  validateAffinity(errors, spec)
  for (const [i, ip] of (spec.externalIPs ?? []).entries()) {
    if (isIp(ip)) validateSpecialAddress(errors, `spec.externalIPs[${i}]`, ip)
    else mustBeIp(errors, `spec.externalIPs[${i}]`, ip)
  }
  validateBalancer(errors, service)
  validateTraffic(errors, spec)
}

function validateType(errors: FieldErrors, spec: ServiceSpec): void {
  errors.word('spec.type', spec.type, types)
  if ((spec.type === 'LoadBalancer' || spec.type === 'NodePort') && isHeadless(spec))
    errors.invalid('spec.clusterIPs[0]', 'None', `may not be set to 'None' for ${spec.type} services`)
  if (spec.type !== 'ExternalName') return
  const detail = 'may not be set for ExternalName services'
  if (spec.clusterIPs?.length) errors.forbidden('spec.clusterIPs', detail)
  if (spec.ipFamilies?.length) errors.forbidden('spec.ipFamilies', detail)
  if (spec.ipFamilyPolicy !== undefined) errors.forbidden('spec.ipFamilyPolicy', detail)
  const name = (spec.externalName ?? '').replace(/\.$/, '')
  if (name) mustBeSubdomain(errors, 'spec.externalName', name)
  else errors.required('spec.externalName')
}

function validatePorts(errors: FieldErrors, { ports = [], type }: ServiceSpec): void {
  const names = new Set<string>()
  const nodePorts = new Set<string>()
  const numbers = new Set<string>()
  for (const [i, port] of ports.entries()) {
    const at = `spec.ports[${i}]`
    validatePort(errors, at, port, ports.length > 1, names)
    const { protocol = '', nodePort = 0, port: number = 0 } = port
    if (nodePort !== 0) {
      if (type === 'ClusterIP') errors.forbidden(`${at}.nodePort`, "may not be used when `type` is 'ClusterIP'")
      if (nodePorts.has(`${protocol}/${nodePort}`)) errors.duplicate(`${at}.nodePort`, nodePort)
      nodePorts.add(`${protocol}/${nodePort}`)
    }
    if (numbers.has(`${protocol}/${number}`)) errors.duplicate(at, { protocol, port: number })
    numbers.add(`${protocol}/${number}`)
  }
}

function validatePort(errors: FieldErrors, path: string, port: ServicePort, needsName: boolean, names: Set<string>): void {
  const { name = '', port: number = 0, protocol, targetPort, appProtocol } = port
  if (name === '') {
    if (needsName) errors.required(`${path}.name`)
  } else {
    mustBeLabel(errors, `${path}.name`, name)
    if (names.has(name)) errors.duplicate(`${path}.name`, name)
    names.add(name)
  }
  mustBePort(errors, `${path}.port`, number)
  errors.word(`${path}.protocol`, protocol, protocols)
  mustBePortOrName(errors, `${path}.targetPort`, targetPort)
  if (appProtocol !== undefined) mustBeQualified(errors, `${path}.appProtocol`, appProtocol)
}

function validateAffinity(errors: FieldErrors, { sessionAffinity, sessionAffinityConfig }: ServiceSpec): void {
  const path = 'spec.sessionAffinityConfig'
  errors.word('spec.sessionAffinity', sessionAffinity, affinities)
  if (sessionAffinity === 'None' && sessionAffinityConfig) errors.forbidden(path, 'must not be set when session affinity is None')
  if (sessionAffinity !== 'ClientIP') return
  const seconds = sessionAffinityConfig?.clientIP?.timeoutSeconds
  const needed = 'when session affinity type is ClientIP'
  if (!sessionAffinityConfig) errors.required(path, needed)
  else if (!sessionAffinityConfig.clientIP) errors.required(`${path}.clientIP`, needed)
  else if (seconds === undefined) errors.required(`${path}.clientIP.timeoutSeconds`, needed)
  else if (seconds <= 0 || seconds > affinitySecondsMax)
    errors.invalid(`${path}.clientIP.timeoutSeconds`, seconds, `must be greater than 0 and less than ${affinitySecondsMax}`)
}

function validateBalancer(errors: FieldErrors, { metadata, spec = {} }: Service): void {
  const isBalanced = spec.type === 'LoadBalancer'
  const only = "may only be used when `type` is 'LoadBalancer'"
  const annotation = metadata.annotations?.[sourceRanges]
  // Upstream writes this field with a capital, and allows blanks around the ranges.
  if (spec.loadBalancerSourceRanges?.length) {
    const path = 'spec.LoadBalancerSourceRanges'
    if (!isBalanced) errors.forbidden(path, only)
    for (const [i, range] of spec.loadBalancerSourceRanges.entries()) mustBeCidr(errors, `${path}[${i}]`, range.trim())
  } else if (annotation !== undefined) {
    const path = `metadata.annotations[${sourceRanges}]`
    if (!isBalanced) errors.forbidden(path, only)
    if (annotation.trim()) for (const range of annotation.split(',')) mustBeCidr(errors, path, range.trim())
  }
  if (spec.allocateLoadBalancerNodePorts !== undefined && !isBalanced) errors.forbidden('spec.allocateLoadBalancerNodePorts', only)
  if (spec.loadBalancerClass === undefined) return
  if (isBalanced) mustBeQualified(errors, 'spec.loadBalancerClass', spec.loadBalancerClass)
  else errors.forbidden('spec.loadBalancerClass', only)
}

function validateTraffic(errors: FieldErrors, spec: ServiceSpec): void {
  const { type, externalTrafficPolicy: external, internalTrafficPolicy: internal, healthCheckNodePort = 0 } = spec
  const accessible = type === 'NodePort' || type === 'LoadBalancer' || (type === 'ClusterIP' && (spec.externalIPs?.length ?? 0) > 0)
  if (accessible) errors.word('spec.externalTrafficPolicy', external, trafficPolicies)
  else if (external) errors.invalid('spec.externalTrafficPolicy', external, 'may only be set for externally-accessible services')
  if (healthCheckNodePort !== 0) {
    if (type !== 'LoadBalancer' || external !== 'Local')
      errors.invalid(
        'spec.healthCheckNodePort',
        healthCheckNodePort,
        "may only be set when `type` is 'LoadBalancer' and `externalTrafficPolicy` is 'Local'",
      )
    else mustBePort(errors, 'spec.healthCheckNodePort', healthCheckNodePort)
  }
  if (internal === undefined) {
    if (type !== 'ExternalName' && types.has(type ?? '')) errors.required('spec.internalTrafficPolicy')
  } else errors.optionalWord('spec.internalTrafficPolicy', internal, trafficPolicies)
  errors.optionalWord('spec.trafficDistribution', spec.trafficDistribution, distributions)
}

function validateIngress(errors: FieldErrors, path: string, { ip = '', hostname = '', ipMode }: LoadBalancerIngress): void {
  if (ip) mustBeIp(errors, `${path}.ip`, ip)
  if (ipMode === undefined) {
    if (ip) errors.required(`${path}.ipMode`, 'must be specified when `ip` is set')
  } else if (!ip) errors.forbidden(`${path}.ipMode`, 'may not be specified when `ip` is not set')
  else errors.optionalWord(`${path}.ipMode`, ipMode, ipModes)
  if (!hostname) return
  mustBeSubdomain(errors, `${path}.hostname`, hostname)
  if (parseIp(hostname)) errors.invalid(`${path}.hostname`, hostname, 'must be a DNS name, not an IP address')
}

/** Validates the cluster IPs and returns whether they are valid. If they are not, the other checks are skipped. */
function firstAddresses(errors: FieldErrors, service: Service): boolean {
  const before = errors.count
  validateClusterIps(errors, service.spec ?? {})
  return errors.count === before
}

export const serviceRules: KindRules<Service> = {
  create(errors, service) {
    if (firstAddresses(errors, service)) validateService(errors, service)
  },
  update(errors, service, old) {
    const [spec, before] = [service.spec ?? {}, old.spec ?? {}]
    if (!firstAddresses(errors, service)) return
    clusterIpsUpdate(errors, spec, before)
    if (spec.type === 'LoadBalancer' && before.type === 'LoadBalancer') {
      if (spec.loadBalancerClass !== before.loadBalancerClass)
        errors.invalid('spec.loadBalancerClass', spec.loadBalancerClass ?? null, 'may not change once set')
      const checked = spec.externalTrafficPolicy === 'Local' && before.externalTrafficPolicy === 'Local'
      if (checked && spec.healthCheckNodePort !== before.healthCheckNodePort)
        errors.forbidden('spec.healthCheckNodePort', 'field is immutable')
    }
    validateService(errors, service)
  },
  status(errors, { spec, status }) {
    const ingress = status?.loadBalancer?.ingress ?? []
    if (spec?.type !== 'LoadBalancer' && ingress.length > 0)
      return errors.forbidden('status.loadBalancer.ingress', "may only be used when `spec.type` is 'LoadBalancer'")
    for (const [i, one] of ingress.entries()) validateIngress(errors, `status.loadBalancer.ingress[${i}]`, one)
  },
  statusWarnings: ({ status }) => balancerWarnings(status),
  warnings({ metadata, spec = {} }) {
    const warnings: string[] = []
    if (metadata.annotations?.[topologyHints] !== undefined)
      warnings.push(`annotation ${topologyHints} is deprecated, please use ${topologyMode} instead`)
    const addresses = (name: 'clusterIPs' | 'externalIPs') =>
      (spec[name] ?? []).flatMap((address, i) => addressWarnings(`spec.${name}[${i}]`, address))
    append(warnings, addresses('clusterIPs'))
    if (isHeadless(spec)) {
      if (spec.loadBalancerIP) warnings.push('spec.loadBalancerIP is ignored for headless services')
      if (spec.externalIPs?.length) warnings.push('spec.externalIPs is ignored for headless services')
      if (spec.sessionAffinity && spec.sessionAffinity !== 'None') warnings.push('spec.SessionAffinity is ignored for headless services')
    }
    append(warnings, addresses('externalIPs'))
    const isExternal = spec.type === 'ExternalName'
    if (spec.externalIPs?.length && !isHeadless(spec) && !isExternal)
      warnings.push('spec.externalIPs is deprecated and may no longer be implemented in some clusters')
    warnings.push(...addressWarnings('spec.loadBalancerIP', spec.loadBalancerIP))
    for (const [i, range] of (spec.loadBalancerSourceRanges ?? []).entries())
      warnings.push(...rangeWarnings(`spec.loadBalancerSourceRanges[${i}]`, range))
    if (spec.externalIPs?.length && isExternal) warnings.push('spec.externalIPs is ignored when spec.type is "ExternalName"')
    if (spec.externalName && !isExternal) warnings.push('spec.externalName is ignored when spec.type is not "ExternalName"')
    if (spec.trafficDistribution === 'PreferClose')
      warnings.push('spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"')
    return warnings
  },
}
