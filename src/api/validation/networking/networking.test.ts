import { describe } from 'vitest'
import { testValidation } from '../testdata/table.js'

const from = (ipBlock: object) => ({ spec: { podSelector: {}, ingress: [{ from: [{ ipBlock }] }] } })
const block = 'spec.ingress[0].from[0].ipBlock'

describe('networking.k8s.io', () => {
  testValidation('networking.k8s.io/networkpolicies', [
    ['a CIDR must have no host bits (KEP-4858)', from({ cidr: '10.1.2.3/8' }), `Invalid ${block}.cidr`],
    [
      'an exception must be a valid CIDR within the range',
      from({ cidr: '10.0.0.0/8', except: ['11.0.0.1/16'] }),
      `Invalid ${block}.except[0]`,
      `Invalid ${block}.except[0]`,
    ],
  ])
  testValidation(
    'networking.k8s.io/networkpolicies',
    [['a stored CIDR is accepted as written', from({ cidr: '10.1.2.3/8' })]],
    from({ cidr: '10.1.2.3/8' }),
  )
  testValidation(
    'networking.k8s.io/servicecidrs',
    [
      ['a second IP family may be added', { spec: { cidrs: ['10.0.0.0/16', 'fd00::/112'] } }],
      ['a second CIDR of the same family is rejected', { spec: { cidrs: ['10.0.0.0/16', '10.1.0.0/16'] } }, 'Invalid spec.cidrs'],
      ['the first CIDR is immutable', { spec: { cidrs: ['10.1.0.0/16'] } }, 'Invalid spec.cidrs[0]'],
    ],
    { spec: { cidrs: ['10.0.0.0/16'] } },
  )
  testValidation('networking.k8s.io/ingresses', [
    ['a backend is a service or a resource', { spec: { defaultBackend: {} } }, 'Invalid spec.defaultBackend'],
    ['a core resource has no apiGroup', { spec: { defaultBackend: { resource: { apiGroup: null, kind: 'A', name: 'a' } } } }],
    [
      'pathType is required',
      { spec: { rules: [{ http: { paths: [{ path: '/', pathType: null, backend: {} }] } }] } },
      'Required spec.rules[0].http.paths[0].pathType',
    ],
  ])
  const address = (group: string) => ({ metadata: { name: '10.0.0.1' }, spec: { parentRef: { group, resource: 'services', name: 'a' } } })
  testValidation(
    'networking.k8s.io/ipaddresses',
    [['parentRef is immutable and is validated on update', address('A'), 'Invalid spec.parentRef', 'Invalid spec.parentRef.group']],
    address('a'),
  )
  const wildcard = (pathType?: string, host = '*.example.com') => ({
    spec: { rules: [{ host, http: { paths: [{ path: 'a', pathType, backend: { service: { name: 'a', port: { number: 1 } } } }] } }] },
  })
  testValidation('networking.k8s.io/ingresses', [
    ['paths of wildcard hosts are validated', wildcard('Exact'), 'Invalid spec.rules[0].http.paths[0].path'],
  ])
  testValidation(
    'networking.k8s.io/ingresses',
    [
      ['stored invalid paths of wildcard hosts are accepted', wildcard('Exact')],
      ['invalid paths of other hosts are rejected', wildcard('Exact', 'a.example.com'), 'Invalid spec.rules[0].http.paths[0].path'],
    ],
    wildcard('Prefix'),
  )
  testValidation(
    'discovery.k8s.io/endpointslices',
    [
      ['an update can keep the address type', { addressType: 'IPv4' }],
      ['a change to an unknown address type is one error', { addressType: 'Other' }, 'Invalid addressType'],
    ],
    { addressType: 'IPv4' },
  )
  testValidation('discovery.k8s.io/endpointslices', [
    ['addresses of an unknown type are not validated', { endpoints: [{ addresses: ['x y'] }] }, 'Required addressType'],
    [
      'a domain may end with a dot, and has two parts',
      { addressType: 'FQDN', endpoints: [{ addresses: ['a.example.com.', 'a', ''] }] },
      'Invalid endpoints[0].addresses[1]',
      'Required endpoints[0].addresses[2]',
    ],
    [
      'addresses must match the address type',
      { addressType: 'IPv6', endpoints: [{ addresses: ['10.0.0.1'] }] },
      'Invalid endpoints[0].addresses',
    ],
    [
      'zones must be label values',
      { addressType: 'IPv4', endpoints: [{ addresses: ['10.0.0.1'], hints: { forZones: [{ name: 'a b' }] } }] },
      'Invalid endpoints[0].hints.forZones[0].name',
    ],
  ])
})
