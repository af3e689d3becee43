import { X509Certificate } from 'node:crypto'
import { mkdtempSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { parseYamlFile } from '../../api/codec/yaml/yaml-file.js'
import { validateAll } from '../config/load.js'
import { nodeFiles } from '../machine/node-files.js'
import { createExternalCluster, installMember } from './external-cluster.js'
import { ownMember, withMemberFlags } from './own-member.js'

const nowMs = Date.UTC(2026, 0, 1)
const version = { text: '3.5.21', major: 3, minor: 5, patch: 21 }
const members = [1, 2, 3].map((number) => ({ name: `etcd-${number}`, address: `10.0.0.2${number}` }))
let root: string
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'quorate-external-'))
})
afterEach(() => rmSync(root, { recursive: true }))

it('an external cluster has a directory for each host, and none of them contains the CA key', async () => {
  const files = nodeFiles(root)
  await createExternalCluster(members, { files, directory: '/out', nowMs })
  const read = (path: string) => files.read(`/out/${path}`) ?? ''
  const authority = new X509Certificate(read('authority/pki/etcd/ca.crt'))
  expect(authority.publicKey.asymmetricKeyType).toBe('ec')
  for (const { name, address } of members) {
    const certificate = new X509Certificate(read(`${name}/pki/etcd/server.crt`))
    expect(certificate.checkIssued(authority) && certificate.checkIP(address)).toBe(address)
    expect(files.exists(`/out/${name}/pki/etcd/ca.key`)).toBe(false)
  }
  const text = read('control-planes/kubeadm.yaml')
  expect(validateAll(text, 'kubeadm.yaml', { hostname: 'cp-1', address: '10.0.0.11' }).warnings).toEqual([])
  expect(text).toContain('https://10.0.0.23:2379')
  // The same CA signs the certificates of a member that is added later.
  files.write('/out/control-planes/kubeadm.yaml', `${text}networking: { podSubnet: 10.244.0.0/16 }\n`)
  const later = await createExternalCluster([{ name: 'etcd-4', address: '10.0.0.24' }], { files, directory: '/out', nowMs })
  expect(later).toEqual(members.map(({ address }) => `https://${address}:2379`))
  expect(read('control-planes/kubeadm.yaml')).toMatch(/10\.0\.0\.23:2379[^]*podSubnet/)
  expect(new X509Certificate(read('etcd-4/pki/etcd/peer.crt')).checkIssued(authority)).toBe(true)
})

it('a host installs only one member, whose flags list the other members', async () => {
  const files = nodeFiles(root)
  await createExternalCluster(members, { files, directory: '/out', nowMs })
  expect(installMember('/out/etcd-2', { files, version })).toEqual({ name: 'etcd-2', renewed: false })
  const member = ownMember(files)
  expect(member).toMatchObject({ runsAs: 'service' })
  expect(member?.flag('initial-cluster-token')).toBe('quorate')
  expect(member?.flag('initial-cluster')).toBe('etcd-1=https://10.0.0.21:2380,etcd-2=https://10.0.0.22:2380,etcd-3=https://10.0.0.23:2380')
  files.write('/var/lib/etcd/member/wal/0.wal', '')
  expect(() => installMember('/out/etcd-3', { files, version })).toThrow(/\/var\/lib\/etcd is not empty/)
  expect(() => installMember('/out', { files, version })).toThrow(/is not an etcd member directory/)
})

it("a member is installed next to the data of the distribution's etcd package", async () => {
  const files = nodeFiles(root)
  await createExternalCluster(members, { files, directory: '/out', nowMs })
  files.write('/var/lib/etcd/default/member/wal/0.wal', 'packaged')
  expect(installMember('/out/etcd-2', { files, version })).toEqual({ name: 'etcd-2', renewed: false })
  expect(files.read('/var/lib/etcd/default/member/wal/0.wal')).toBe('packaged')
})

it('reinstalling a member renews its certificates from the same CA and keeps its flags', async () => {
  const files = nodeFiles(root)
  await createExternalCluster(members, { files, directory: '/out', nowMs })
  installMember('/out/etcd-2', { files, version })
  files.write('/var/lib/etcd/member/wal/0.wal', '')
  const read = (file: string) => files.read(file) ?? ''
  const flags = read('/etc/etcd/etcd.env')
  rmSync(join(root, 'out/etcd-2/pki'), { recursive: true })
  await createExternalCluster(members, { files, directory: '/out', nowMs: nowMs + 300 * 24 * 3_600_000 })
  expect(installMember('/out/etcd-2', { files, version })).toEqual({ name: 'etcd-2', renewed: true })
  const certificate = new X509Certificate(read('/etc/kubernetes/pki/etcd/server.crt'))
  expect(Date.parse(certificate.validFrom)).toBeGreaterThan(nowMs)
  expect(certificate.checkIssued(new X509Certificate(read('/out/authority/pki/etcd/ca.crt')))).toBe(true)
  expect(read('/etc/etcd/etcd.env')).toBe(flags)
})

it("sets a member's flags in a manifest and in an environment file", () => {
  const flags = { 'initial-cluster': 'a=1,b=2', 'initial-cluster-state': 'existing' }
  expect(withMemberFlags('    - etcd\n    - --initial-cluster=b=2\n    - --name=b\n', flags)).toBe(
    '    - etcd\n    - --initial-cluster=a=1,b=2\n    - --initial-cluster-state=existing\n    - --name=b\n',
  )
  expect(withMemberFlags('ETCD_ARGS="--initial-cluster-state=new --initial-cluster=b=2 --name=b"', flags)).toBe(
    'ETCD_ARGS="--initial-cluster-state=existing --initial-cluster=a=1,b=2 --name=b"',
  )
})

it.each(['etcd-1/pki/etcd/ca.key', 'control-planes/pki/etcd/ca.crt'])('another CA in %s stops the generation', async (path) => {
  const files = nodeFiles(root)
  files.write(`/out/${path}`, 'mine')

  await expect(createExternalCluster(members, { files, directory: '/out', nowMs })).rejects.toMatchObject({ code: 'FileExists' })
  expect(files.read(`/out/${path}`)).toBe('mine')
})

it("a member cannot have the name of the CA's directory", async () => {
  const created = createExternalCluster([{ name: 'authority', address: '10.0.0.24' }], { files: nodeFiles(root), directory: '/out', nowMs })

  await expect(created).rejects.toMatchObject({ code: 'BadUsage' })
})

it.each([
  { name: 'a key without a certificate', directory: '/out/etcd-1/pki/etcd', file: 'peer.key' },
  { name: "the host's key", directory: '/etc/kubernetes/pki/etcd', file: 'server.key' },
  { name: "the host's flags", directory: '/etc/etcd', file: 'etcd.env' },
])('setting up a member saves $name', async ({ directory, file }) => {
  const files = nodeFiles(root)
  files.write(`${directory}/${file}`, 'mine')

  await createExternalCluster(members, { files, directory: '/out', nowMs })
  installMember('/out/etcd-2', { files, version })

  expect(files.read(`${directory}/.${file}.before-quorate.1`)).toBe('mine')
})

it('each directory has only its own certificates, and the API servers get a configuration for them', async () => {
  const files = nodeFiles(root)

  await createExternalCluster(members.slice(0, 1), { files, directory: '/out', nowMs })

  const pairs = (...names) => names.flatMap((name) => [`${name}.crt`, `${name}.key`])
  expect(files.list('/out/etcd-1/pki').sort()).toEqual(['etcd'])
  expect(files.list('/out/etcd-1/pki/etcd').sort()).toEqual(['ca.crt', ...pairs('healthcheck-client', 'peer', 'server')])
  expect(files.list('/out/control-planes/pki').sort()).toEqual([...pairs('apiserver-etcd-client'), 'etcd'])
  expect(files.list('/out/control-planes/pki/etcd')).toEqual(['ca.crt'])
  expect(parseYamlFile(files.read('/out/control-planes/kubeadm.yaml'), 'kubeadm.yaml').etcd.external).toEqual({
    endpoints: ['https://10.0.0.21:2379'],
    caFile: '/etc/kubernetes/pki/etcd/ca.crt',
    certFile: '/etc/kubernetes/pki/apiserver-etcd-client.crt',
    keyFile: '/etc/kubernetes/pki/apiserver-etcd-client.key',
  })
})

it.each([
  ['the first run', undefined, []],
  ['a repeated run', { external: { endpoints: ['https://10.0.0.21:2379', 'https://10.0.0.22:2379'] } }, []],
  ['a run with one new member', { external: { endpoints: ['https://10.0.0.21:2379'] } }, ['https://10.0.0.21:2379']],
  ['a run whose configuration has no external etcd', {}, []],
])('%s returns the endpoints of the cluster that its members must join', async (_, etcd, endpoints) => {
  const files = nodeFiles(root)
  const configuration = { apiVersion: 'kubeadm.k8s.io/v1beta4', kind: 'ClusterConfiguration', etcd }
  if (etcd) files.write('/out/control-planes/kubeadm.yaml', JSON.stringify(configuration))

  expect(await createExternalCluster(members.slice(0, 2), { files, directory: '/out', nowMs })).toEqual(endpoints)
})

/** Writes the directory of a member whose name looks like a number. */
function memberDirectory() {
  const files = nodeFiles(root)
  files.write('/in/member.yaml', 'name: 01\naddress: 10.0.0.21\ninitialCluster: []\n')
  for (const file of ['peer.crt', 'peer.key']) files.write(`/in/pki/etcd/${file}`, 'new')
  return files
}

it('an installed member has its name, URLs and paths in its flags', () => {
  const files = memberDirectory()

  installMember('/in', { files, version })

  const expected = {
    name: '01',
    'listen-client-urls': 'https://127.0.0.1:2379,https://10.0.0.21:2379',
    'listen-peer-urls': 'https://10.0.0.21:2380',
    'trusted-ca-file': '/etc/kubernetes/pki/etcd/ca.crt',
    'data-dir': '/var/lib/etcd',
  }
  expect(Object.keys(expected).map((name) => ownMember(files).flag(name))).toEqual(Object.values(expected))
})

it.skipIf(process.platform === 'win32')('only the certificates are readable by other users (needs file modes)', async () => {
  const files = nodeFiles(root)

  await createExternalCluster(members.slice(0, 1), { files, directory: '/out', nowMs })
  installMember('/out/etcd-1', { files, version })

  const paths = ['/out/etcd-1/pki/etcd/ca.crt', '/etc/kubernetes/pki/etcd/peer.crt', '/etc/kubernetes/pki/etcd/peer.key']
  expect(paths.map((path) => statSync(files.locate(path)).mode & 0o777)).toEqual([0o644, 0o644, 0o600])
})

it.each([
  ['with its data renews it, and leaves no copy of the old key', true, ['peer.crt', 'peer.key']],
  ['without its data sets it up again', false, ['.peer.key.before-quorate.1', 'peer.crt', 'peer.key']],
])('installing the same member on a host %s', (_, renewed, names) => {
  const files = memberDirectory()
  files.write('/etc/etcd/etcd.env', 'ETCD_ARGS="--name=01 --initial-cluster-state=existing"')
  files.write('/etc/kubernetes/pki/etcd/peer.key', 'old')
  if (renewed) files.write('/var/lib/etcd/member/wal/0.wal', '')

  expect(installMember('/in', { files, version })).toMatchObject({ renewed })

  expect(files.list('/etc/kubernetes/pki/etcd').sort()).toEqual(names)
  expect(ownMember(files).flag('initial-cluster-state')).toBe(renewed ? 'existing' : undefined)
})

it.each([
  ['data without a member', '/in', 'DataPresent'],
  ["a directory that is not a member's", '/in/pki', 'BadUsage'],
])('installing rejects %s, and changes nothing', (_, directory, code) => {
  const files = memberDirectory()
  files.write('/var/lib/etcd/member/wal/0.wal', '')

  expect(() => installMember(directory, { files, version })).toThrow(expect.objectContaining({ code }))
  expect(files.exists('/etc')).toBe(false)
})

it('the temporary copies of the CA key are private too', async () => {
  const files = nodeFiles(root)
  const write = vi.spyOn(files, 'write')

  await createExternalCluster(members.slice(0, 1), { files, directory: '/out', nowMs })

  const modes = write.mock.calls.filter(([path]) => path.endsWith('ca.key')).map(([, , mode = 0o600]) => mode)
  expect(new Set(modes)).toEqual(new Set([0o600]))
})
