import { readFileSync, writeFileSync } from 'node:fs'
import { expect, it, vi } from 'vitest'
import { realClock } from '../../../base/real-clock.js'
import { storedDatabase } from '../../../storage/etcd/fence/testdata/databases.js'
import { etcdSnapshot } from '../../etcd/programs/testdata/stand-ins.js'
import { departureOf, fateLines, fateOf, saferOf } from './fate.js'
import { hostWith, stackedNode } from './testdata/host.js'

const externalNode = { '/etc/kubernetes/pki/sa.key': 'key', '/etc/kubernetes/pki/etcd/ca.crt': 'certificate' }
const etcdCaKey = { '/etc/kubernetes/pki/etcd/ca.key': 'key' }
const etcdHost = {
  '/etc/etcd/etcd.env': '--data-dir=/data',
  '/data/member/snap/db': 'data',
  '/etc/kubernetes/pki/etcd/peer.crt': 'certificate',
  '/etc/kubernetes/pki/etcd/peer.key': 'key',
}
const { '/var/lib/etcd/member/snap/db': _, ...failedJoin } = stackedNode
const { '/etc/kubernetes/manifests/etcd.yaml': __, ...earlyFailedJoin } = failedJoin
const { '/etc/etcd/etcd.env': etcdFlags, ...etcdFiles } = etcdHost
const kubeadmEtcdHost = { ...etcdFiles, '/etc/kubernetes/manifests/etcd.yaml': etcdFlags }
const serviceAccountKey = { '/etc/kubernetes/pki/sa.key': 'key' }

it.each([
  ['a worker', { '/etc/kubernetes/pki/ca.crt': 'certificate', '/var/lib/etcd/lost+found/1': '' }, [], [], {}],
  ['a member whose data others keep', stackedNode, ['b'], [], { data: ['b'], keys: ['b'] }],
  ['a member whose data is the last copy', stackedNode, [], ['10.0.0.2'], { data: [], keys: [] }],
  ['a member without data', failedJoin, ['b'], [], { keys: ['b'] }],
  ['a failed join', failedJoin, [], ['10.0.0.2'], { keys: ['10.0.0.2'] }],
  ['a join that failed before its manifest', earlyFailedJoin, [], ['10.0.0.2'], { keys: ['10.0.0.2'] }],
  ['data without a manifest', { '/var/lib/etcd/member/snap/db': 'data' }, [], [], { data: [] }],
  ['one of several nodes with external etcd', externalNode, [], ['10.0.0.2'], { keys: ['10.0.0.2'] }],
  ['the last node with external etcd', externalNode, [], [], { keys: [] }],
  ["a node with the key of an external etcd's CA", { ...externalNode, ...etcdCaKey }, [], ['10.0.0.2'], { keys: [] }],
  ['only an encryption key', { '/etc/kubernetes/manifests/kube-apiserver.yaml': '--encryption-provider-config=/a' }, [], [], { keys: [] }],
  ['an etcd host', etcdHost, ['b'], [], { data: ['b'], keys: ['b'] }],
  ["an etcd host with the CA's key", { ...etcdHost, ...etcdCaKey }, ['b'], [], { data: ['b'], keys: [] }],
  ["an etcd host of kubeadm with the CA's key", { ...kubeadmEtcdHost, ...etcdCaKey }, ['b'], [], { data: ['b'], keys: [] }],
  ['an etcd host that has all keys', { ...etcdHost, ...etcdCaKey, ...serviceAccountKey }, ['b'], [], { data: ['b'], keys: [] }],
  [
    'an encryption key of a service',
    { '/etc/systemd/system/kube-apiserver.service': '--encryption-provider-config=/a' },
    [],
    [],
    { keys: [] },
  ],
])('finds the other copies for %s', async (_name, contents, keptBy, apiServers, fate) => {
  expect(await fateOf(hostWith(contents), { keptBy }, async () => apiServers)).toEqual(fate)
})

it.each([
  [true, ['b']],
  [false, []],
])('counts on the other members only if this one is removed: %s', async (removesMember, keptBy) => {
  const { files, reset } = hostWith({ '/etc/etcd/etcd.env': '--advertise-client-urls=http://127.0.0.1:1' })
  const plan = async () => ({ keptBy: ['b'], removal: { id: '1', urls: [] } })
  expect(await departureOf({ files, reset, clock: realClock(), removesMember }, plan)).toMatchObject({ keptBy })
})

it('plans no departure on a host without a member', async () => {
  const plan = vi.fn()
  expect([await departureOf({ ...hostWith(externalNode), removesMember: true }, plan), plan.mock.calls]).toEqual([{ keptBy: [] }, []])
})

it("plans the departure of this host's member, with a short timeout", async () => {
  const flags = '--advertise-client-urls=http://127.0.0.1:1 --initial-advertise-peer-urls=http://127.0.0.1:2'
  const plan = vi.fn(async () => ({ keptBy: [] }))
  await departureOf({ ...hostWith({ '/etc/etcd/etcd.env': flags }), removesMember: true }, plan)
  const survey = { access: { endpoints: ['http://127.0.0.1:1'] }, timeoutMs: expect.any(Number) }
  expect(plan.mock.calls).toMatchObject([['http://127.0.0.1:2', survey]])
})

it.each([
  ['lists another member', () => storedDatabase('pair'), expect.stringContaining('/missing/ca.crt')],
  ['lists only this member', () => readFileSync(etcdSnapshot()), undefined],
  ['is unreadable', () => 'damaged', undefined],
])('counts on no other host without certificates, if the data %s', async (_name, database, blocker) => {
  const flags = '--advertise-client-urls=https://a:2379 --trusted-ca-file=/missing/ca.crt --data-dir=/data'
  const host = hostWith({ '/etc/etcd/etcd.env': flags, '/data/member/snap/db': '' })
  writeFileSync(host.files.locate('/data/member/snap/db'), database())
  expect(await departureOf({ ...host, removesMember: true }, vi.fn())).toEqual({ keptBy: [], blocker })
})

it('sets aside if either the prompt or the later check says so', () => {
  const [kept, last] = [
    { data: ['b'], keys: ['b'] },
    { data: [], keys: [] },
  ]
  expect([saferOf(kept, last), saferOf(last, kept), saferOf(kept, kept), saferOf(undefined, kept)]).toEqual([last, last, kept, kept])
})

it('says what will happen before the prompt', () => {
  expect(fateLines({})).toEqual([])
  expect(fateLines({ data: ['b', 'c'], keys: [] })).toEqual([
    "This host's etcd data will be deleted. A copy remains on b, c.",
    "This host's PKI will be set aside, because no other host was seen to have a copy.",
  ])
})
