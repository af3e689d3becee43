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

function validateHost(errors: FieldErrors, path: string, host: string, mayBeIp = false): void {
  if (!mayBeIp && parseIp(host)) errors.invalid(path, host, 'must be a DNS name, not an IP address')
  if (host.includes('*')) {
    if (!isWildcardSubdomain(host))
      errors.invalid(path, host, "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain")
  } else if (!isSubdomain(host)) mustBeSubdomain(errors, path, host)
}

function validateIngress(errors: FieldErrors, { metadata, spec = {} }: Ingress, old?: Ingress): void {
  const { rules = [], defaultBackend, tls = [], ingressClassName } = spec
  if (rules.length === 0 && !defaultBackend) errors.invalid('spec', rules, 'either `defaultBackend` or `rules` must be specified')
  if (defaultBackend) validateBackend(errors, 'spec.defaultBackend', defaultBackend)
  const anyWildcardPaths = old?.spec?.rules?.some(hasOldWildcardPaths) ?? false
  for (const [i, { host, http }] of rules.entries()) {
    const at = `spec.rules[${i}]`
    if (host) validateHost(errors, `${at}.host`, host)
    if (http && !(anyWildcardPaths && host?.includes('*'))) validatePaths(errors, `${at}.http`, http)
  }
  const anySecretName = old?.spec?.tls?.some((one) => one.secretName && !isSubdomain(one.secretName)) ?? false
  for (const [i, { hosts = [], secretName }] of tls.entries()) {
    for (const [j, host] of hosts.entries()) validateHost(errors, `spec.tls[${i}].hosts[${j}]`, host, true)
    if (secretName && !anySecretName) mustBeSubdomain(errors, `spec.tls[${i}].secretName`, secretName)
  }
  if (ingressClassName !== undefined) mustBeSubdomain(errors, 'spec.ingressClassName', ingressClassName)
  const annotation = metadata.annotations?.[ingressClassAnnotation]
  if (!old && annotation !== undefined && ingressClassName !== undefined && annotation !== ingressClassName)
    errors.invalid(`annotations.${ingressClassAnnotation}`, annotation, 'must match `ingressClassName` when both are specified')
}

function validatePaths(errors: FieldErrors, path: string, { paths }: HTTPIngressRuleValue): void {
  if (!paths?.length) errors.required(`${path}.paths`)
  for (const [i, one] of (paths ?? []).entries()) validatePath(errors, `${path}.paths[${i}]`, one)
}

/** Older API servers did not validate the paths of wildcard hosts, so an Ingress that has invalid ones may keep them. */
function hasOldWildcardPaths({ host, http }: IngressRule): boolean {
  if (!http || !host?.includes('*')) return false
  const errors = new FieldErrors()
  validatePaths(errors, '', http)
  return errors.count > 0
}

function validatePath(errors: FieldErrors, path: string, { path: given = '', pathType, backend }: HTTPIngressPath): void {
  // Go prints a pointer that is nil as null.
  if ((pathType ?? undefined) === undefined) return errors.required(`${path}.pathType`, 'pathType must be specified')
  if (pathType === 'Exact' || pathType === 'Prefix') {
    if (!given.startsWith('/')) errors.invalid(`${path}.path`, given, 'must be an absolute path')
    if (given) {
      for (const odd of oddSequences) if (given.includes(odd)) errors.invalid(`${path}.path`, given, `must not contain '${odd}'`)
      for (const odd of oddEndings) if (given.endsWith(odd)) errors.invalid(`${path}.path`, given, `cannot end with '${odd}'`)
    }
  } else if (pathType === 'ImplementationSpecific') {
    if (given && !given.startsWith('/')) errors.invalid(`${path}.path`, given, 'must be an absolute path')
  } else errors.notSupported(`${path}.pathType`, pathType, pathTypes)
  validateBackend(errors, `${path}.backend`, backend ?? {})
}

function validateBackend(errors: FieldErrors, path: string, { service, resource }: IngressBackend): void {
  if (service && resource) return errors.invalid(path, '', 'cannot set both resource and service backends')
  if (resource) {
    if (typeof resource.apiGroup === 'string') mustBeSubdomain(errors, `${path}.resource.apiGroup`, resource.apiGroup)
    validateSegment(errors, `${path}.resource.kind`, resource.kind)
    validateSegment(errors, `${path}.resource.name`, resource.name)
    return
  }
  if (!service) return errors.invalid(path, '', 'resource or service backend is required')
  if (!service.name) errors.required(`${path}.service.name`)
  else if (!isLabel1035(service.name)) mustBeLabel(errors, `${path}.service.name`, service.name)
  const { name = '', number = 0 } = service.port ?? {}
  if (name && number) errors.invalid(path, '', 'cannot set both port name & port number')
  else if (name) mustBePortName(errors, `${path}.service.port.name`, name)
  else if (number) mustBePort(errors, `${path}.service.port.number`, number)
  else errors.required(path, 'port name or number is required')
}

function validateSegment(errors: FieldErrors, path: string, text: string | undefined): void {
  if (!text) errors.required(path)
  else mustBePathSegment(errors, path, text)
}

function validateStatus(errors: FieldErrors, path: string, { ip, hostname }: IngressLoadBalancerIngress): void {
  if (ip) mustBeIp(errors, `${path}.ip`, ip)
  if (!hostname) return
  mustBeSubdomain(errors, `${path}.hostname`, hostname)
  if (parseIp(hostname)) errors.invalid(`${path}.hostname`, hostname, 'must be a DNS name, not an IP address')
}

export const ingressRules: KindRules<Ingress> = {
  create(errors, ingress) {
    validateIngress(errors, ingress)
  },
  update: validateIngress,
  status(errors, { status }) {
    for (const [i, one] of (status?.loadBalancer?.ingress ?? []).entries()) validateStatus(errors, `status.loadBalancer.ingress[${i}]`, one)
  },
  statusWarnings: ({ status }) => balancerWarnings(status),
  warnings({ metadata, spec }, old) {
    const isOldForm = metadata.annotations?.[ingressClassAnnotation] !== undefined && spec?.ingressClassName === undefined
    return isOldForm && !old ? [`annotation "${ingressClassAnnotation}" is deprecated, please use 'spec.ingressClassName' instead`] : []
  },
}

function validateClass(errors: FieldErrors, { spec }: IngressClass): void {
  const { controller = '', parameters } = spec ?? {}
  if (controller.length > controllerLengthMax) errors.tooLong('spec.controller', controllerLengthMax)
  if (controller === '') errors.required('spec.controller')
  else if (!isDomainPrefixedPath(controller))
    errors.invalid('spec.controller', controller, 'must be a domain-prefixed path (such as "acme.io/foo")')
  if (!parameters) return
  const { apiGroup, kind, name, scope, namespace } = parameters
  if (apiGroup !== undefined) mustBeSubdomain(errors, 'spec.parameters.apiGroup', apiGroup)
  validateSegment(errors, 'spec.parameters.kind', kind)
  validateSegment(errors, 'spec.parameters.name', name)
  if (scope === undefined) return errors.required('spec.parameters.scope')
  errors.optionalWord('spec.parameters.scope', scope, new Set(['Cluster', 'Namespace']))
  if (scope === 'Namespace') {
    if (namespace === undefined) errors.required('spec.parameters.namespace', "`parameters.scope` is set to 'Namespace'")
    else mustBeLabel(errors, 'spec.parameters.namespace', namespace)
  } else if (scope === 'Cluster' && namespace !== undefined)
    errors.forbidden('spec.parameters.namespace', "`parameters.scope` is set to 'Cluster'")
}

export const ingressClassRules: KindRules<IngressClass> = {
  create: validateClass,
  update(errors, one, old) {
    if (!sameJson(one.spec?.controller, old.spec?.controller)) errors.invalid('spec.controller', one.spec?.controller, immutable)
    validateClass(errors, one)
  },
}
