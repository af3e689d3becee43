/** Ingresses and their classes (networking.k8s.io/v1). */
import type {
  HTTPIngressPath,
  HTTPIngressRuleValue,
  Ingress,
  IngressBackend,
  IngressClass,
  IngressLoadBalancerIngress,
  IngressRule,
} from '../../types/networking-v1.js'
import { parseIp } from '../../ip.js'
import { sameJson } from '../../same-json.js'
import { ingressClassAnnotation } from '../../well-known.js'
import { FieldErrors, immutable } from '../field-errors.js'
import type { KindRules } from '../kind-rules.js'
import {
  isDomainPrefixedPath,
  isLabel1035,
  isSubdomain,
  isWildcardSubdomain,
  mustBeIp,
  mustBeLabel,
  mustBePort,
  mustBePortName,
  mustBeSubdomain,
  mustBePathSegment,
} from '../names.js'
import { balancerWarnings } from '../warnings.js'

const pathTypes = new Set(['Exact', 'ImplementationSpecific', 'Prefix'])
const oddSequences = ['//', '/./', '/../', '%2f', '%2F']
const oddEndings = ['/..', '/.']
const controllerLengthMax = 250

function hostFaults(faults: FieldErrors, path: string, host: string, mayBeIp = false): void {
  if (!mayBeIp && parseIp(host)) faults.invalid(path, host, 'must be a DNS name, not an IP address')
  if (host.includes('*')) {
    if (!isWildcardSubdomain(host))
      faults.invalid(path, host, "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain")
  } else if (!isSubdomain(host)) mustBeSubdomain(faults, path, host)
}

function ingressFaults(faults: FieldErrors, { metadata, spec = {} }: Ingress, old?: Ingress): void {
  const { rules = [], defaultBackend, tls = [], ingressClassName } = spec
  if (rules.length === 0 && !defaultBackend) faults.invalid('spec', rules, 'either `defaultBackend` or `rules` must be specified')
  if (defaultBackend) backendFaults(faults, 'spec.defaultBackend', defaultBackend)
  const anyWildcardPaths = old?.spec?.rules?.some(hasOldWildcardPaths) ?? false
  for (const [i, { host, http }] of rules.entries()) {
    const at = `spec.rules[${i}]`
    if (host) hostFaults(faults, `${at}.host`, host)
    if (http && !(anyWildcardPaths && host?.includes('*'))) pathsFaults(faults, `${at}.http`, http)
  }
  const anySecretName = old?.spec?.tls?.some((one) => one.secretName && !isSubdomain(one.secretName)) ?? false
  for (const [i, { hosts = [], secretName }] of tls.entries()) {
    for (const [j, host] of hosts.entries()) hostFaults(faults, `spec.tls[${i}].hosts[${j}]`, host, true)
    if (secretName && !anySecretName) mustBeSubdomain(faults, `spec.tls[${i}].secretName`, secretName)
  }
  if (ingressClassName !== undefined) mustBeSubdomain(faults, 'spec.ingressClassName', ingressClassName)
  const annotation = metadata.annotations?.[ingressClassAnnotation]
  if (!old && annotation !== undefined && ingressClassName !== undefined && annotation !== ingressClassName)
    faults.invalid(`annotations.${ingressClassAnnotation}`, annotation, 'must match `ingressClassName` when both are specified')
}

function pathsFaults(faults: FieldErrors, path: string, { paths }: HTTPIngressRuleValue): void {
  if (!paths?.length) faults.required(`${path}.paths`)
  for (const [i, one] of (paths ?? []).entries()) pathFaults(faults, `${path}.paths[${i}]`, one)
}

/** Older API servers did not validate the paths of wildcard hosts, so an Ingress that has invalid ones may keep them. */
function hasOldWildcardPaths({ host, http }: IngressRule): boolean {
  if (!http || !host?.includes('*')) return false
  const faults = new FieldErrors()
  pathsFaults(faults, '', http)
  return faults.count > 0
}

function pathFaults(faults: FieldErrors, path: string, { path: given = '', pathType, backend }: HTTPIngressPath): void {
  // Go prints a pointer that is nil as null.
  if ((pathType ?? undefined) === undefined) return faults.required(`${path}.pathType`, 'pathType must be specified')
  if (pathType === 'Exact' || pathType === 'Prefix') {
    if (!given.startsWith('/')) faults.invalid(`${path}.path`, given, 'must be an absolute path')
    if (given) {
      for (const odd of oddSequences) if (given.includes(odd)) faults.invalid(`${path}.path`, given, `must not contain '${odd}'`)
      for (const odd of oddEndings) if (given.endsWith(odd)) faults.invalid(`${path}.path`, given, `cannot end with '${odd}'`)
    }
  } else if (pathType === 'ImplementationSpecific') {
    if (given && !given.startsWith('/')) faults.invalid(`${path}.path`, given, 'must be an absolute path')
  } else faults.notSupported(`${path}.pathType`, pathType, pathTypes)
  backendFaults(faults, `${path}.backend`, backend ?? {})
}

function backendFaults(faults: FieldErrors, path: string, { service, resource }: IngressBackend): void {
  if (service && resource) return faults.invalid(path, '', 'cannot set both resource and service backends')
  if (resource) {
    if (typeof resource.apiGroup === 'string') mustBeSubdomain(faults, `${path}.resource.apiGroup`, resource.apiGroup)
    segmentFaults(faults, `${path}.resource.kind`, resource.kind)
    segmentFaults(faults, `${path}.resource.name`, resource.name)
    return
  }
  if (!service) return faults.invalid(path, '', 'resource or service backend is required')
  if (!service.name) faults.required(`${path}.service.name`)
  else if (!isLabel1035(service.name)) mustBeLabel(faults, `${path}.service.name`, service.name)
  const { name = '', number = 0 } = service.port ?? {}
  if (name && number) faults.invalid(path, '', 'cannot set both port name & port number')
  else if (name) mustBePortName(faults, `${path}.service.port.name`, name)
  else if (number) mustBePort(faults, `${path}.service.port.number`, number)
  else faults.required(path, 'port name or number is required')
}

function segmentFaults(faults: FieldErrors, path: string, text: string | undefined): void {
  if (!text) faults.required(path)
  else mustBePathSegment(faults, path, text)
}

function statusFaults(faults: FieldErrors, path: string, { ip, hostname }: IngressLoadBalancerIngress): void {
  if (ip) mustBeIp(faults, `${path}.ip`, ip)
  if (!hostname) return
  mustBeSubdomain(faults, `${path}.hostname`, hostname)
  if (parseIp(hostname)) faults.invalid(`${path}.hostname`, hostname, 'must be a DNS name, not an IP address')
}

export const ingressRules: KindRules<Ingress> = {
  create(faults, ingress) {
    ingressFaults(faults, ingress)
  },
  update: ingressFaults,
  status(faults, { status }) {
    for (const [i, one] of (status?.loadBalancer?.ingress ?? []).entries()) statusFaults(faults, `status.loadBalancer.ingress[${i}]`, one)
  },
  statusWarnings: ({ status }) => balancerWarnings(status),
  warnings({ metadata, spec }, old) {
    const isOldForm = metadata.annotations?.[ingressClassAnnotation] !== undefined && spec?.ingressClassName === undefined
    return isOldForm && !old ? [`annotation "${ingressClassAnnotation}" is deprecated, please use 'spec.ingressClassName' instead`] : []
  },
}

function classFaults(faults: FieldErrors, { spec }: IngressClass): void {
  const { controller = '', parameters } = spec ?? {}
  if (controller.length > controllerLengthMax) faults.tooLong('spec.controller', controllerLengthMax)
  if (controller === '') faults.required('spec.controller')
  else if (!isDomainPrefixedPath(controller))
    faults.invalid('spec.controller', controller, 'must be a domain-prefixed path (such as "acme.io/foo")')
  if (!parameters) return
  const { apiGroup, kind, name, scope, namespace } = parameters
  if (apiGroup !== undefined) mustBeSubdomain(faults, 'spec.parameters.apiGroup', apiGroup)
  segmentFaults(faults, 'spec.parameters.kind', kind)
  segmentFaults(faults, 'spec.parameters.name', name)
  if (scope === undefined) return faults.required('spec.parameters.scope')
  faults.optionalWord('spec.parameters.scope', scope, new Set(['Cluster', 'Namespace']))
  if (scope === 'Namespace') {
    if (namespace === undefined) faults.required('spec.parameters.namespace', "`parameters.scope` is set to 'Namespace'")
    else mustBeLabel(faults, 'spec.parameters.namespace', namespace)
  } else if (scope === 'Cluster' && namespace !== undefined)
    faults.forbidden('spec.parameters.namespace', "`parameters.scope` is set to 'Cluster'")
}

export const ingressClassRules: KindRules<IngressClass> = {
  create: classFaults,
  update(faults, one, old) {
    if (!sameJson(one.spec?.controller, old.spec?.controller)) faults.invalid('spec.controller', one.spec?.controller, immutable)
    classFaults(faults, one)
  },
}
