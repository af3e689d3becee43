import { X509Certificate } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { VirtualClock } from '../../../../base/virtual-clock.js'
import { createCa, createLeaf } from '../../../../pki/certificates.js'
import { keyPairError } from '../../../../pki/key-pair.js'
import { fieldValues } from '../../../api/kubeconfig-fields.js'
import { writeContext } from '../../../api/user-kubeconfig.js'
import type { LocalContext } from '../../../context.js'
import { thisPlatform } from '../../../home/platform.js'
import { createCluster } from '../create.js'
import type { ProcessCluster } from '../process-cluster.js'
import { readClusterPki } from './credentials.js'
import { giveAdminRsaKey, restrictKubeletClients } from './outdated.js'
import { dueCertificates, renewCertificates } from './renewal.js'

const dayMs = 24 * 3600_000
let clock: VirtualClock
let context: LocalContext
let cluster: ProcessCluster
beforeEach(async () => {
  const home = mkdtempSync(join(tmpdir(), 'quorate-renewal-'))
  clock = new VirtualClock()
  context = { home, clock, platform: thisPlatform(), launcher: { node: 'node', entry: '' }, kubeconfigVariable: join(home, 'merged') }
  cluster = await createCluster(context, {
    name: 'dev',
    controlPlanes: 1,
    workers: 0,
    store: 'embedded',
    runtime: 'process',
    apiPort: 0,
    portBlock: 20_000,
    kubeconfig: undefined,
  })
  await writeContext(context, cluster, undefined)
})
afterEach(() => rmSync(context.home, { recursive: true, force: true }))

const onNode = (file: string) => join(cluster.paths.node('cp-1'), 'etc/kubernetes', file)
const read = (path: string) => readFileSync(path, 'utf8')
const renew = () => renewCertificates(context, cluster)

it('renews from 30 days before the expiry on, and keeps each key', async () => {
  await clock.advance(334 * dayMs)
  expect((await renew()).renewed).toEqual([])
  await clock.advance(2 * dayMs)
  const { renewed } = await renew()
  expect(renewed).toContain(join(cluster.paths.node('node-1'), 'etc/kubernetes/kubelet.conf'))
  expect(renewed).toContain(context.kubeconfigVariable)
  const pem = read(onNode('pki/apiserver.crt'))
  expect(Date.parse(new X509Certificate(pem).validTo)).toBe(clock.now() + 365 * dayMs)
  expect(new X509Certificate(pem).checkIssued(new X509Certificate(read(onNode('pki/ca.crt'))))).toBe(true)
  expect(keyPairError(pem, read(onNode('pki/apiserver.key')))).toBeUndefined()
  expect((await renew()).renewed).toEqual([])
})

it('renews the entries named kind-NAME too', async () => {
  const { file } = await writeContext(context, cluster, undefined, { asKind: true })
  await clock.advance(400 * dayMs)
  expect((await renew()).renewed).toContain(file)
  const certificates = (path: string) => read(path).match(/client-certificate-data: \S+/g) ?? []
  const [renewed] = certificates(cluster.paths.kubeconfig)
  expect(certificates(file)).toEqual([renewed, renewed])
  expect(read(file)).toContain('current-context: kind-dev')
})

it('finishes a renewal that was interrupted', async () => {
  const unwritten = [onNode('scheduler.conf'), context.kubeconfigVariable as string]
  const texts = unwritten.map(read)
  await clock.advance(400 * dayMs)
  await renew()
  for (const [index, path] of unwritten.entries()) writeFileSync(path, texts[index] as string)
  expect((await renew()).renewed).toEqual(unwritten)
})

it("leaves broken files, other CAs' certificates and the user's edits alone", async () => {
  const otherCa = await createCa('kubernetes', { nowMs: clock.now() })
  const foreign = await createLeaf(otherCa, { commonName: 'kube-apiserver', usages: ['server'], nowMs: clock.now() })
  writeFileSync(onNode('pki/apiserver.crt'), foreign.cert)
  writeFileSync(onNode('pki/front-proxy-client.crt'), 'garbage')
  rmSync(onNode('kubelet.conf'))
  writeFileSync(
    onNode('scheduler.conf'),
    `# edited\n${read(onNode('scheduler.conf')).replace(/server: .*/, 'server: https://127.0.0.1:1')}`,
  )
  await clock.advance(400 * dayMs)
  const { renewed } = await renew()
  for (const file of ['pki/apiserver.crt', 'pki/front-proxy-client.crt', 'kubelet.conf']) expect(renewed).not.toContain(onNode(file))
  expect(renewed).toContain(onNode('scheduler.conf'))
  expect(read(onNode('scheduler.conf'))).toMatch(/^# edited\n.*server: https:\/\/127.0.0.1:1\n/s)
})

it('distinguishes a certificate that a user replaced from those that aged, and renews both', async () => {
  const ca = { cert: read(onNode('pki/ca.crt')), key: read(onNode('pki/ca.key')) }
  const short = await createLeaf(ca, { commonName: 'kube-apiserver', usages: ['server'], nowMs: clock.now(), days: 1 })
  writeFileSync(onNode('pki/apiserver.crt'), short.cert)
  await clock.advance(400 * dayMs)
  const replaced = dueCertificates(cluster, clock.now()).filter(({ isReplaced }) => isReplaced)
  expect(replaced.map(({ path }) => path)).toEqual([onNode('pki/apiserver.crt')])
  expect((await renew()).renewed).toEqual(expect.arrayContaining([onNode('pki/apiserver.crt'), onNode('scheduler.conf')]))
})

it('renews certificates that were issued while the clock was ahead', async () => {
  const realNowMs = clock.now()
  await clock.advance(400 * dayMs)
  const { renewed } = await renew()
  expect(dueCertificates(cluster, realNowMs).map(({ path }) => path)).toEqual(renewed.slice(0, -1))
})

it('warns of a CA that expires soon, and does not renew again for no gain', async () => {
  await clock.advance(3_640 * dayMs)
  expect((await renew()).warnings).toEqual([expect.stringMatching(/ca\.crt expires on 2035-12-30/)])
  expect((await renew()).renewed).toEqual([])
})

it('changes nothing when the CA has expired or its key is missing', async () => {
  const before = read(cluster.paths.kubeconfig)
  await clock.advance(400 * dayMs)
  rmSync(join(cluster.paths.pki, 'front-proxy-ca.key'))
  await expect(renew()).rejects.toThrow(/front-proxy-ca\.key cannot be used/)
  await clock.advance(3_300 * dayMs)
  await expect(renew()).rejects.toMatchObject({
    message: expect.stringMatching(/ca\.crt expired on/),
    remedy: expect.stringContaining('snapshot save'),
  })
  expect(read(cluster.paths.kubeconfig)).toBe(before)
})

it("gives the administrator an RSA key once, in every copy of the administrator's kubeconfig", async () => {
  const files = [cluster.paths.kubeconfig, onNode('admin.conf'), context.kubeconfigVariable as string]
  expect(await giveAdminRsaKey(context, cluster)).toEqual([])
  const texts = files.map(read)
  for (const text of texts) {
    const [cert = '', key = ''] = [...fieldValues(text, 'client-certificate-data'), ...fieldValues(text, 'client-key-data')].map(atob)
    expect(new X509Certificate(cert).publicKey.asymmetricKeyType).toBe('rsa')
    expect(new X509Certificate(cert).subject).toBe('O=kubeadm:cluster-admins\nCN=kubernetes-admin')
    expect(keyPairError(cert, key)).toBeUndefined()
  }
  await giveAdminRsaKey(context, cluster)
  expect(files.map(read)).toEqual(texts)
})

it("keeps the administrator's ECDSA key, which has kubeadm's label, if the CA key is missing", async () => {
  rmSync(join(cluster.paths.pki, 'ca.key'))
  await giveAdminRsaKey(context, cluster)
  expect(fieldValues(read(cluster.paths.kubeconfig), 'client-key-data').map(atob)).toEqual([expect.stringContaining('EC PRIVATE KEY')])
})

it("removes the administrators' group from the kubelet client certificate of an earlier release", async () => {
  const subject = { commonName: 'kube-apiserver-kubelet-client', organizations: ['kubeadm:cluster-admins'] }
  const old = await createLeaf(readClusterPki(cluster.paths).ca, { ...subject, usages: ['client'], nowMs: clock.now() })
  const file = onNode('pki/apiserver-kubelet-client.crt')
  writeFileSync(file, old.cert)
  restrictKubeletClients(cluster, clock.now())
  expect(new X509Certificate(read(file)).subject).toBe('CN=kube-apiserver-kubelet-client')
  expect(keyPairError(read(file), old.key)).toBeUndefined()
})
