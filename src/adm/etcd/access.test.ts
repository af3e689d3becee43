import { expect, it } from 'vitest'
import { etcdAccess, usesEtcd } from './access.js'

const apiServerPod = '/etc/kubernetes/manifests/kube-apiserver.yaml'
const apiServerUnit = '/etc/systemd/system/kube-apiserver.service'
const memberService = '/etc/etcd/etcd.env'
const apiServerFlags = '--etcd-servers=https://a:2379,https://b:2379 --etcd-cafile=/pki/ca --etcd-certfile=/pki/crt --etcd-keyfile=/pki/key'
const apiServer = { [apiServerPod]: apiServerFlags }
const apiServerTls = { ca: '/pki/ca', cert: '/pki/crt', key: '/pki/key' }
const member = { [memberService]: 'ETCD_ARGS="--advertise-client-urls=https://m:2379 --trusted-ca-file=/pki/etcd/ca.crt"' }
const memberTls = { ca: '/pki/etcd/ca.crt', cert: '/pki/etcd/healthcheck-client.crt', key: '/pki/etcd/healthcheck-client.key' }
const ab = ['https://a:2379', 'https://b:2379']

/** Every file under /pki also exists, and contains its path. */
const hostWith = (texts) => ({ read: (path) => (path.startsWith('/pki/') ? path : texts[path]), exists: (path) => path in texts })

it.each([
  ["the API server's manifest", apiServer, {}, ab, apiServerTls],
  ["the API server's unit", { [apiServerUnit]: apiServerFlags }, {}, ab, apiServerTls],
  ['the manifest before the unit', { ...apiServer, [apiServerUnit]: '--etcd-servers=https://u:2379' }, {}, ab, apiServerTls],
  ['the API server before the member', { ...apiServer, ...member }, {}, ab, apiServerTls],
  ['the member on a host without an API server', member, {}, ['https://m:2379'], memberTls],
  ['the member if the API server names no etcd', { ...member, [apiServerPod]: '--v=2' }, {}, ['https://m:2379'], memberTls],
  ['a member without a CA', { [memberService]: '--advertise-client-urls=https://m:2379' }, {}, ['https://m:2379'], {}],
  ['explicit endpoints with the discovered certificates', apiServer, { endpoints: ['c:2379'] }, ['https://c:2379'], apiServerTls],
  ['explicit endpoints on any host', {}, { endpoints: ab }, ab, {}],
  ['an explicit CA without the discovered key', apiServer, { cacert: '/pki/own' }, ab, { ca: '/pki/own' }],
  ['an explicit key without the discovered CA', apiServer, { cert: '/pki/c', key: '/pki/k' }, ab, { cert: '/pki/c', key: '/pki/k' }],
  ['no TLS for http', apiServer, { endpoints: ['http://c:2379'] }, ['http://c:2379'], undefined],
  ['TLS if one endpoint needs it', apiServer, { endpoints: ['http://c:2379', ...ab] }, ['http://c:2379', ...ab], apiServerTls],
])('uses %s', (_, texts, flags, endpoints, tls) => {
  const access = etcdAccess(flags, hostWith(texts))

  expect(access.endpoints).toEqual(endpoints)
  expect(access.tls).toEqual(tls)
})

it.each([
  ['a host without etcd', {}, {}, 'EtcdUnknown', '--endpoints'],
  ['a member without a client URL', { [memberService]: '--name=m' }, {}, 'EtcdUnknown', '--endpoints'],
  ['another scheme', {}, { endpoints: [...ab, 'ftp://a'] }, 'BadUsage', 'https://HOST:2379'],
  ['a scheme that only ends in http', {}, { endpoints: ['xhttp://a'] }, 'BadUsage', 'https://HOST:2379'],
  ['an invalid URL', {}, { endpoints: ['a:port'] }, 'BadUsage', 'https://HOST:2379'],
  ['a missing CA', apiServer, { cacert: '/none' }, 'CertificateMissing', '--cacert'],
  ['a missing certificate', apiServer, { cert: '/none', key: '/pki/k' }, 'CertificateMissing', '--cert'],
  ['a missing key', apiServer, { cert: '/pki/c', key: '/none' }, 'CertificateMissing', '--key'],
])('rejects %s', (_, texts, flags, code, advice) => {
  expect(() => etcdAccess(flags, hostWith(texts))).toThrow(expect.objectContaining({ code, remedy: expect.stringContaining(advice) }))
})

it.each([{ cert: '/pki/c' }, { key: '/pki/k' }])('rejects %j without the other half of the pair', (flags) => {
  expect(() => etcdAccess(flags, hostWith(apiServer))).toThrow(expect.objectContaining({ code: 'BadUsage' }))
})

it.each([
  ['an API server', apiServer, true],
  ['a member', member, true],
  ["only etcd's certificates", { '/etc/kubernetes/pki/etcd': '' }, true],
  ['none of these', {}, false],
])('decides whether a host with %s uses etcd', (_, texts, expected) => {
  expect(usesEtcd(hostWith(texts))).toBe(expected)
})
