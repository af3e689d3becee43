/** The constraints on the specs of a Gateway and a GatewayClass in the standard channel of Gateway API v1.6. */
import type { LabelSelector } from '../../../api/types/meta-v1.js'
import * as s from './schema-parts.js'

/** The fields that the drills read, after defaulting. */
export interface GatewaySpec {
  readonly gatewayClassName: string
  readonly listeners: readonly Listener[]
}

export interface Listener {
  readonly name: string
  readonly protocol: string
  readonly port: number
  readonly hostname?: string
  readonly tls?: { readonly certificateRefs?: readonly Reference[] }
  readonly allowedRoutes: {
    readonly kinds?: readonly Pick<Reference, 'group' | 'kind'>[]
    readonly namespaces: { readonly from: string; readonly selector?: LabelSelector }
  }
}

export interface Reference {
  readonly group: string
  readonly kind: string
  readonly name: string
  readonly namespace?: string
  readonly port?: number
}

const map = (values: s.Schema, maxProperties: number): s.Schema => ({ type: 'object', additionalProperties: values, maxProperties })
const options = map(s.orEmpty(s.text(4096)), 16)
const secret = s.reference('', 'Secret')

const expression = s.object({ key: s.anyText, operator: s.anyText, values: { type: 'array', items: s.anyText } }, 'key', 'operator')
const selector = s.object({
  matchLabels: { type: 'object', additionalProperties: s.anyText },
  matchExpressions: { type: 'array', items: expression },
})
const namespaces = (from: s.Schema): s.Schema => s.withDefault({}, s.object({ from, selector }))
const routeKind = s.object({ group: s.withDefault(s.gatewayGroup, s.group), kind: s.kind }, 'kind')

const certificateRefs = s.described('The Secrets with the certificates that the listener presents.', s.list(secret, 64))

const listenerFields = {
  name: s.described("The listener's name, which a route can select with sectionName.", s.subdomain),
  hostname: s.described('The host that the listener serves. It can start with "*.". Defaults to every host.', s.hostname),
  port: s.described('The port on which the listener accepts connections.', s.port),
  protocol: s.described(
    'HTTP, HTTPS, TLS, TCP, UDP, or a protocol that the controller defines.',
    s.text(255, `^[a-zA-Z0-9]([-a-zA-Z0-9]*[a-zA-Z0-9])?$|${s.dnsName}/[A-Za-z0-9]+$`),
  ),
  allowedRoutes: s.withDefault({}, s.object({ kinds: s.list(routeKind, 8), namespaces: namespaces(s.mode('Same', 'All', 'Selector')) })),
  tls: s.withRules(s.object({ mode: s.mode('Terminate', 'Passthrough'), certificateRefs, options }), [
    "self.mode != 'Terminate' || size(self.?certificateRefs.orValue([])) + size(self.?options.orValue({})) > 0",
    'the mode Terminate needs certificateRefs or options',
  ]),
}
const listener = s.withRules(
  s.object(listenerFields, 'name', 'port', 'protocol'),
  ["!has(self.tls) || !(self.protocol in ['HTTP', 'TCP', 'UDP'])", 'an HTTP, TCP or UDP listener cannot have tls'],
  ["self.protocol != 'HTTPS' || !has(self.tls) || self.tls.mode == 'Terminate'", 'an HTTPS listener needs the tls mode Terminate'],
  ["self.protocol != 'TLS' || has(self.tls)", 'a TLS listener needs a tls mode'],
  ["!has(self.hostname) || !(self.protocol in ['TCP', 'UDP'])", 'a TCP or UDP listener cannot have a hostname'],
)

const domainPath = `${s.dnsName}/[-\\w/.~%!$&'()*+,;=:]+`
const addressType = s.text(253, `^Hostname|IPAddress|NamedAddress|${domainPath}$`)
const address = s.withRules(
  s.object({ type: s.withDefault('IPAddress', addressType), value: s.orEmpty(s.text(253)) }),
  ["self.type != 'IPAddress' || !has(self.value) || isIP(self.value)", 'the value must be an IP address'],
  [`self.type != 'Hostname' || !has(self.value) || self.value.matches(r'${s.hostname.pattern}')`, 'the value must be a hostname'],
)

const labelName = '([A-Za-z0-9][-\\w.]{0,61})?[A-Za-z0-9]'
const qualifiedKeys: s.Rule = [
  `self.all(key, key.matches(r'^(${s.dnsName}/)?${labelName}$') && key.indexOf('/') < 253)`,
  'each key must be a qualified name',
]

const caCertificateRefs = s.list(s.typedReference({ namespace: s.namespace }), 16, 1)
const clientValidation = s.object({
  validation: s.object({ caCertificateRefs, mode: s.mode('AllowValidOnly', 'AllowInsecureFallback') }, 'caCertificateRefs'),
})
const perPort = s.keyedBy('port', s.list(s.object({ port: s.port, tls: clientValidation }, 'port', 'tls'), 64))

export const gatewaySchema: s.Schema = s.object(
  {
    gatewayClassName: s.described('The name of the GatewayClass whose controller runs this Gateway.', s.text(253)),
    listeners: s.withRules(s.described('The ports and hosts on which traffic enters.', s.keyedBy('name', s.list(listener, 64, 1))), [
      `self.all(a, self.exists_one(b, a.port == b.port && a.protocol == b.protocol && ${s.sameField('hostname')}))`,
      'two listeners cannot have the same port, protocol and hostname',
    ]),
    addresses: s.withRules(s.list(address, 16), [
      "self.all(a, !has(a.value) || !(a.type in ['IPAddress', 'Hostname']) || self.exists_one(b, a == b))",
      'an address cannot be repeated',
    ]),
    allowedListeners: s.object({ namespaces: namespaces(s.mode('None', 'Same', 'All', 'Selector')) }),
    infrastructure: s.object({
      annotations: s.withRules(options, qualifiedKeys),
      labels: s.withRules(map(s.orEmpty(s.text(63, `^(${labelName})?$`)), 8), qualifiedKeys),
      parametersRef: s.typedReference(),
    }),
    tls: s.object({
      backend: s.object({ clientCertificateRef: secret }),
      frontend: s.object({ default: clientValidation, perPort }, 'default'),
    }),
  },
  'gatewayClassName',
  'listeners',
)

export const gatewayClassSchema: s.Schema = s.object(
  {
    controllerName: s.withRules(s.described('The controller that runs the Gateways of this class.', s.text(253, `^${domainPath}$`)), [
      'self == oldSelf',
      'the controller of a class cannot be changed',
    ]),
    description: s.orEmpty(s.text(64)),
    parametersRef: s.typedReference({ namespace: s.namespace }),
  },
  'controllerName',
)
