import { expect, it } from 'vitest'
import type { UnknownObject } from '../object.js'
import type { KindRules } from './kind-rules.js'
import { kindRules } from './kinds.js'

const rulesOf = (kind: string) => kindRules[kind] as unknown as KindRules<UnknownObject>
const of = (rest: object, metadata: object = {}) => ({ metadata: { name: 'a', ...metadata }, ...rest }) as unknown as UnknownObject
const mountable = { annotations: { 'kubernetes.io/enforce-mountable-secrets': 'false' } }
const subsets = [{ addresses: [{ ip: 'FE80::1' }], notReadyAddresses: [{ ip: 'fe80:0::2' }] }]

it.each<[what: string, kind: string, object: UnknownObject, ...warnings: string[]]>([
  ['zeros that may mean octal', '/services', of({ spec: { type: 'LoadBalancer', loadBalancerIP: '10.0.0.012' } }), '10.0.0.12'],
  ['IPv4 in IPv6', '/services', of({ spec: { type: 'LoadBalancer', loadBalancerIP: '::ffff:10.0.0.1' } }), 'use "10.0.0.1"'],
  ['odd addresses of Endpoints', '/endpoints', of({ subsets }), '"fe80::1"', '"fe80::2"'],
  [
    'none that a controller made',
    '/endpoints',
    of({ subsets }, { labels: { 'endpoints.kubernetes.io/managed-by': 'endpoint-controller' } }),
  ],
  ['an annotation whatever it says', '/serviceaccounts', of({}, mountable), 'deprecated in v1.32+'],
  [
    'names of files',
    'admissionregistration.k8s.io/validatingadmissionpolicies',
    of({}, { name: 'a.static.k8s.io' }),
    'reserved for static',
  ],
  ['requests above limits', '/resourcequotas', of({ spec: { hard: { cpu: '2', 'limits.cpu': '1500m' } } }), 'cpu (2) should be less'],
  ['no requests below them', '/resourcequotas', of({ spec: { hard: { 'requests.memory': '1Gi', 'limits.memory': '2Gi' } } })],
])('%s', (_, kind, object, ...warnings) => {
  const found = rulesOf(kind).warnings?.(object, undefined) ?? []
  expect(found).toEqual(warnings.map((part) => expect.stringContaining(part) as string))
})

it.each([
  ['/pods', { podIPs: [{ ip: 'FD00::1' }], hostIPs: [{ ip: '10.0.0.1' }] }],
  ['/services', { loadBalancer: { ingress: [{ ip: 'FD00::1' }, { hostname: 'a' }] } }],
  ['networking.k8s.io/ingresses', { loadBalancer: { ingress: [{ ip: 'FD00::1' }] } }],
])('warns about non-canonical addresses in the status of %s', (kind, status) => {
  expect(rulesOf(kind).statusWarnings?.(of({ status }))).toEqual([expect.stringContaining('"fd00::1"')])
})
