import { statSync, symlinkSync } from 'node:fs'
import { expect, it } from 'vitest'
import { syncedPaths } from '../../../base/testdata/synced-paths.js'
import { isWindows } from '../../../base/testdata/windows.js'
import { clusterDataIn } from '../../etcd/data-directory.js'
import { encryptionFileOf, type Fate, type ResetHost } from './fate.js'
import { deleteEtcdData } from './reset.js'
import { setAside, setAsideAdvice } from './set-aside.js'
import { hostWith, stackedNode } from './testdata/host.js'

const keys = '/etc/kubernetes/before-reset-1970-01-01T00-00-00-000Z'
const data = '/var/lib/etcd/before-reset-1970-01-01T00-00-00-000Z'

function reset(host: ResetHost, fate: Fate): string[] {
  setAside(host, fate, '/var/lib/etcd', encryptionFileOf(host.files))
  deleteEtcdData({ files: host.files, print: () => undefined }, '/var/lib/etcd')
  return setAsideAdvice(host, '/var/lib/etcd')
}

it('keeps the last copy private, out of the way of the next cluster, and through another reset', () => {
  const host = hostWith(stackedNode)
  const { files } = host
  const advice = reset(host, { data: [], keys: [] })
  expect(clusterDataIn(files, '/var/lib/etcd')).toEqual([])
  expect(reset(host, { data: ['b'], keys: ['b'] })).toEqual(advice)

  const kept = [`${keys}/pki/ca.key`, `${keys}/pki/etcd/ca.key`, `${keys}/encryption-config.yaml`, `${data}/member/snap/db`]
  expect(kept.map(files.read)).toEqual(['key', 'etcd key', 'secret', 'data'])
  if (process.platform === 'win32') return
  expect([keys, data, `${keys}/pki/ca.key`].map((path) => statSync(files.locate(path)).mode & 0o777)).toEqual([0o700, 0o700, 0o600])
  expect(advice.slice(2)).toEqual([
    `  1. Copy the PKI back: cp -aT ${keys}/pki /etc/kubernetes/pki`,
    `  2. Copy ${keys}/encryption-config.yaml back, if its original is missing`,
    expect.stringContaining('quorate init'),
    `  4. Restore the data: quorate etcd snapshot restore ${data}/member/snap/db --skip-hash-check --force`,
    `To delete them for good: rm -r ${files.locate(keys)} ${files.locate(data)}`,
  ])
})

it.each([
  [{ data: ['b'], keys: ['b'] }, false, false],
  [{}, false, false],
  [{ data: ['b'], keys: [] }, true, false],
  [{ data: [] }, true, true],
])('sets aside only a last copy: %j', (fate, hasKeys, hasData) => {
  const host = hostWith(stackedNode)
  const advice = reset(host, fate)
  expect([host.files.exists(keys), host.files.exists(data), advice.length > 0]).toEqual([hasKeys, hasData, hasKeys])
})

it('removes the partial copy of an interrupted run', () => {
  const host = hostWith({ ...stackedNode, '/etc/kubernetes/.quorate-setting-aside/pki/ca.key': 'key' })
  reset(host, { data: ['b'], keys: ['b'] })
  expect(host.files.list('/etc/kubernetes').toSorted()).toEqual(['manifests', 'pki'])
})

it('advises the keys that belong to the data, and not a later copy', () => {
  const host = hostWith({ ...stackedNode, '/etc/kubernetes/before-reset-2000/pki/sa.key': 'key' })
  expect(reset(host, { data: [], keys: [] })[2]).toContain(`${keys}/pki`)
})

it('advises the keys that belong to the data, and not an earlier copy', () => {
  const host = hostWith({ ...stackedNode, '/etc/kubernetes/before-reset-1969/pki/sa.key': 'key' })
  expect(reset(host, { data: [], keys: [] })[2]).toContain(`${keys}/pki`)
})

it('advises the latest keys on a node without etcd data', () => {
  const host = hostWith(Object.fromEntries([1, 2, 3].map((time) => [`/etc/kubernetes/before-reset-${time}/pki/sa.key`, 'key'])))
  expect(setAsideAdvice(host, undefined).slice(2)).toEqual([
    expect.stringContaining('cp -aT /etc/kubernetes/before-reset-3/pki'),
    expect.stringContaining('quorate init'),
    expect.stringMatching(/before-reset-3'?$/),
  ])
})

it.each([
  ['only data', { '/var/lib/etcd/member/snap/db': 'data' }, ['Run "quorate init"', 'Restore the data']],
  ['no encryption key', { '/etc/kubernetes/pki/sa.key': 'key' }, ['Copy the PKI back', 'Run "quorate init"']],
  [
    'only an encryption key',
    { '/etc/kubernetes/manifests/kube-apiserver.yaml': '--encryption-provider-config=/secret', '/secret': 'secret' },
    ['encryption-config.yaml back', 'Run "quorate init"'],
  ],
])('advises only the steps that apply to a host with %s', (_, contents, steps) => {
  expect(reset(hostWith(contents), { data: [], keys: [] }).slice(2, -1)).toEqual(steps.map((step) => expect.stringContaining(step)))
})

it.skipIf(isWindows)('copies the targets of links, but no device and no missing file', () => {
  const host = hostWith(stackedNode)
  const { locate, list, read } = host.files
  const links = { linked: locate('/var/lib/kubelet/encryption.yaml'), device: '/dev/null', missing: locate('/missing') }
  for (const [name, target] of Object.entries(links)) symlinkSync(target, locate(`/etc/kubernetes/pki/${name}`))
  reset(host, { keys: [] })
  expect([list(`${keys}/pki`).toSorted(), read(`${keys}/pki/linked`)]).toEqual([['ca.key', 'etcd', 'linked', 'sa.key'], 'secret'])
})

it.skipIf(isWindows)('syncs the keys and both ends of each move, because the originals are deleted next', () => {
  const host = hostWith(stackedNode)
  const synced = syncedPaths()
  setAside(host, { data: [], keys: [] }, '/var/lib/etcd', undefined)
  expect(synced).toContainEqual(expect.stringContaining('sa.key'))
  expect(synced.slice(-3)).toEqual(['/etc/kubernetes', data, '/var/lib/etcd'].map(host.files.locate))
})
