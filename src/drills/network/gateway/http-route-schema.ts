/** The constraints on an HTTPRoute's spec in the standard channel of Gateway API v1.6. */
import { httpMethods } from '../routing.js'
import type { Reference } from './gateway-schema.js'
import * as s from './schema-parts.js'

/** The fields that the drills read, after defaulting. */
export interface HttpRouteSpec {
  readonly parentRefs?: readonly (Reference & { readonly sectionName?: string })[]
  readonly hostnames?: readonly string[]
  readonly rules: readonly HttpRule[]
}

export interface HttpRule {
  readonly matches: readonly {
    readonly path: { readonly type: string; readonly value: string }
    readonly method?: string
    readonly headers?: readonly unknown[]
    readonly queryParams?: readonly unknown[]
  }[]
  readonly filters?: readonly Filter[]
  readonly backendRefs?: readonly (Reference & { readonly weight: number; readonly filters?: readonly Filter[] })[]
}

interface Filter {
  readonly type: string
}

/** Returns an object that has exactly the field that its `type` selects. */
function union(members: readonly (readonly [type: string, field: string, schema: s.Schema])[]): s.Schema {
  const fields = Object.fromEntries(members.map(([, field, schema]) => [field, schema]))
  return s.withRules(
    s.object({ type: s.choice(...members.map(([type]) => type)), ...fields }, 'type'),
    ...members.map(
      ([type, field]): s.Rule => [`has(self.${field}) == (self.type == '${type}')`, `${field} and the type ${type} need each other`],
    ),
  )
}

const headerName = s.text(256, "^[-\\w!#$%&'*+.^`|~]+$")
const namedValues = (valueLength: number, fields = {}): s.Schema =>
  s.keyedBy('name', s.list(s.object({ name: headerName, value: s.text(valueLength), ...fields }, 'name', 'value'), 16))
const backend = (fields = {}): s.Schema =>
  s.withRules(s.reference('', 'Service', { port: s.port, ...fields }), [
    "has(self.port) || self.group != '' || self.kind != 'Service'",
    'a reference to a Service needs a port',
  ])

const pathText = s.orEmpty(s.text(1024))
const newUrl = {
  hostname: s.subdomain,
  path: union([
    ['ReplaceFullPath', 'replaceFullPath', pathText],
    ['ReplacePrefixMatch', 'replacePrefixMatch', pathText],
  ]),
}
const statusCode: s.Schema = { type: 'integer', enum: [301, 302, 303, 307, 308] }
const headerChanges = s.object({ add: namedValues(4096), set: namedValues(4096), remove: s.set(s.anyText, 16) })
const fraction = s.withRules(s.object({ numerator: s.integer(0), denominator: s.withDefault(100, s.integer(1)) }, 'numerator'), [
  'self.numerator <= self.denominator',
  'the fraction cannot exceed 1',
])
const mirror = s.withRules(s.object({ backendRef: backend(), percent: s.integer(0, 100), fraction }, 'backendRef'), [
  '!has(self.percent) || !has(self.fraction)',
  'percent and fraction exclude each other',
])
const loneWildcard: s.Rule = ["size(self) == 1 || !('*' in self)", '"*" must be the only item']
const origin = s.text(253, '^(\\*|https?://(\\*|(\\*\\.)?[-a-zA-Z0-9]+(\\.[-a-zA-Z0-9]+)*)(:\\d{1,5})?)$')
const cors = s.object({
  allowCredentials: { type: 'boolean' },
  allowHeaders: s.withRules(s.set(headerName, 64), loneWildcard),
  allowMethods: s.withRules(s.set(s.choice(...httpMethods, '*'), 9), loneWildcard),
  allowOrigins: s.withRules(s.set(origin, 64), loneWildcard),
  exposeHeaders: s.set(headerName, 64),
  maxAge: s.integer(1),
})
const filter = union([
  ['RequestHeaderModifier', 'requestHeaderModifier', headerChanges],
  ['ResponseHeaderModifier', 'responseHeaderModifier', headerChanges],
  ['RequestMirror', 'requestMirror', mirror],
  ['RequestRedirect', 'requestRedirect', s.object({ ...newUrl, port: s.port, scheme: s.choice('http', 'https'), statusCode })],
  ['URLRewrite', 'urlRewrite', s.object(newUrl)],
  ['ExtensionRef', 'extensionRef', s.typedReference()],
  ['CORS', 'cors', cors],
])
const filters = s.withRules(
  s.list(filter, 16),
  ["size(self.filter(f, f.type in ['RequestRedirect', 'URLRewrite'])) < 2", 'only one filter can redirect or rewrite'],
  [
    "self.all(a, a.type in ['RequestMirror', 'ExtensionRef'] || self.exists_one(b, a.type == b.type))",
    'only RequestMirror and ExtensionRef filters can be repeated',
  ],
)

const literalPath = (condition: string, message: string): s.Rule => [`self.type == 'RegularExpression' || ${condition}`, message]
const path = s.withRules(
  s.object({
    type: s.described(
      'How the path is compared. PathPrefix, the default, matches whole segments.',
      s.mode('PathPrefix', 'Exact', 'RegularExpression'),
    ),
    value: s.described('The path to compare with. Defaults to "/".', s.withDefault('/', pathText)),
  }),
  literalPath(`self.value.matches(r"^/([-\\w/.~!$&'()*+,;=:@]|%[[:xdigit:]]{2})*$")`, 'the value must be an absolute URL path'),
  literalPath("!self.value.matches('//|%2[fF]|/[.][.]?(/|$)')", 'the value cannot contain "//", "%2F" or the segments "." and ".."'),
)
const anyPath = { type: 'PathPrefix', value: '/' }
const comparison = { type: s.mode('Exact', 'RegularExpression') }
const match = s.object({
  path: s.described('The condition on the path of the URL.', s.withDefault(anyPath, path)),
  method: s.choice(...httpMethods),
  headers: namedValues(4096, comparison),
  queryParams: namedValues(1024, comparison),
})

const duration: s.Schema = { type: 'string', pattern: '^([0-9]{1,5}(h|m|s|ms)){1,4}$' }
const timeouts = s.withRules(s.object({ request: duration, backendRequest: duration }), [
  "duration(self.?request.orValue('0s')) == duration('0s') || duration(self.?backendRequest.orValue('0s')) <= duration(self.request)",
  'backendRequest cannot be longer than request',
])

const replacesPrefix = (owner: string): string =>
  `has(${owner}.filters) && ${owner}.filters.exists(f, f.?urlRewrite.path.replacePrefixMatch.or(f.?requestRedirect.path.replacePrefixMatch).hasValue())`
const rule = s.withRules(
  s.object({
    name: s.subdomain,
    matches: s.described(
      'The rule takes a request that meets all conditions of any one item.',
      s.withDefault([{ path: anyPath }], s.list(match, 64)),
    ),
    filters,
    backendRefs: s.described(
      'The Services that share the requests, by weight.',
      s.list(backend({ weight: s.withDefault(1, s.integer(0, 1_000_000)), filters }), 16),
    ),
    timeouts,
  }),
  [
    '!has(self.backendRefs) || size(self.backendRefs) == 0 || !has(self.filters) || !self.filters.exists(f, has(f.requestRedirect))',
    'a rule that redirects cannot have backendRefs',
  ],
  [
    `size(self.matches) == 1 && self.matches[0].path.type == 'PathPrefix' || !(${replacesPrefix('self')} || has(self.backendRefs) && self.backendRefs.exists_one(b, ${replacesPrefix('b')}))`,
    'replacePrefixMatch needs exactly one match, of the type PathPrefix',
  ],
)

const parent = s.reference(s.gatewayGroup, 'Gateway', { port: s.port, sectionName: s.subdomain })
const rules = s.withDefault([{ matches: [{ path: anyPath }] }], s.list(rule, 16, 1))
const isSameParent = `a.group == b.group && a.kind == b.kind && a.name == b.name && ${s.sameField('__namespace__')}`

export const httpRouteSchema: s.Schema = s.object({
  parentRefs: s.withRules(s.described('The Gateways that the route attaches to.', s.list(parent, 32)), [
    `self.all(a, self.exists_one(b, ${isSameParent} && (!has(a.sectionName) || ${s.sameField('sectionName')})))`,
    'references to the same parent each need a different sectionName',
  ]),
  hostnames: s.described('The hosts that the route serves. Defaults to all hosts of the listener.', s.list(s.hostname, 16)),
  rules: s.withRules(s.described('The rules that send requests to backends. The most specific match wins.', rules), [
    'self.map(r, size(r.matches)).sum() <= 128',
    'a route can have at most 128 matches',
  ]),
})
