import { once } from 'node:events'
import { createServer } from 'node:https'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it, onTestFinished, vi } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { createCa, createLeaf } from '../../pki/certificates.js'
import { etcdMissing, startEtcd } from '../../storage/etcd/testdata/etcd-process.js'
import { nodeFiles } from '../machine/node-files.js'
import { ownHost } from './host-survey.js'
import { saveSnapshot } from './save.js'
import { findServingApis, showsQuorum } from './serving-apis.js'

const uid = '11111111-2222-3333-4444-555555555555'
const nowMs = Date.now()
const [ca, otherCa] = await Promise.all([createCa('kubernetes', { nowMs }), createCa('kubernetes', { nowMs })])
const serving = await createLeaf(ca, { commonName: 'api', usages: ['server'], ipAddresses: ['127.0.0.1', '127.0.0.2'], nowMs })
const quorum = [200, '[+]ping ok\n[+]etcd ok\nreadyz check passed\n']

/** Starts an API server on which only "admin" may read namespaces. `readyz` is its status and text, or "hang". */
async function apiServer({ readyz = quorum, allowsAnonymous = true, host = '127.0.0.1' } = {}) {
  const users = new Set()
  const server = createServer({ ...serving, ca: ca.cert, requestCert: true, rejectUnauthorized: false }, ({ socket, url }, response) => {
    const user = socket.getPeerCertificate().subject?.CN
    users.add(user)
    if (readyz === 'hang') return
    if (user ? !socket.authorized : !allowsAnonymous) return response.writeHead(401).end()
    if (url === '/readyz?verbose') return response.writeHead(readyz[0]).end(readyz[1])
    if (user !== 'admin' || url !== '/api/v1/namespaces/kube-system') return response.writeHead(403).end()
    response.writeHead(readyz === quorum ? 200 : 503).end(JSON.stringify({ metadata: { uid } }))
  }).listen(0, host)
  onTestFinished(() => server.close().closeAllConnections())
  await once(server, 'listening')
  const { port } = server.address()
  return { url: `https://${host}:${port}`, port, users, server }
}

async function kubeconfig(user, server, { signer = ca, trusts = signer.cert, issuedMs = nowMs } = {}) {
  const { cert, key } = await createLeaf(signer, { commonName: user, usages: ['client'], nowMs: issuedMs })
  const trust = trusts ? { 'certificate-authority-data': btoa(trusts) } : { 'insecure-skip-tls-verify': true }
  const config = {
    'current-context': 'it',
    clusters: [{ name: 'it', cluster: { server, ...trust } }],
    users: [{ name: 'it', user: { 'client-certificate-data': btoa(cert), 'client-key-data': btoa(key) } }],
    contexts: [{ name: 'it', context: { cluster: 'it', user: 'it' } }],
  }
  return { [`etc/kubernetes/${user}.conf`]: JSON.stringify(config) }
}

const expired = { issuedMs: nowMs - 400 * 86_400_000 }
const find = (contents, stored = [], memberUrls = []) =>
  findServingApis({ files: nodeFiles(scratchDirectory(contents)), stored, memberUrls }, realClock())

it.each(['[+]etcd ok, or so it seems', '[-]other failed: [+]etcd ok'])('sees no quorum in "%s"', (line) => {
  expect(showsQuorum(`${line}\n`)).toBe(false)
})

it("identifies the cluster at the kubeconfig's endpoint", async () => {
  const { url } = await apiServer()
  expect(await find(await kubeconfig('admin', url), [{ servers: [url] }])).toEqual([{ url, kubernetesUid: uid }])
})

it.each([
  ['fails another check', [500, '[+]etcd ok\n[-]shutdown failed: reason withheld\n'], true],
  ['has no quorum', [500, '[-]etcd failed: reason withheld\n[+]etcd-readiness ok\n'], false],
  ['is fenced', [500, '[-]fence failed: this node is fenced\n'], false],
  ['is not an API server', [200, 'ok'], false],
  ['hangs', 'hang', false],
])('decides about a server that %s', { timeout: 60_000 }, async (_, readyz, serves) => {
  const { url } = await apiServer({ readyz })
  expect(await find(await kubeconfig('admin', url))).toEqual(serves ? [{ url }] : [])
})

it("asks anonymously after the administrator's certificate has expired", async () => {
  const { url } = await apiServer()
  expect(await find(await kubeconfig('admin', url, expired))).toEqual([{ url }])
})

it("uses the kubelet's certificate if anonymous requests are off too", async () => {
  const { url } = await apiServer({ allowsAnonymous: false })
  const admin = await kubeconfig('admin', url, expired)
  expect(await find(admin)).toEqual([])
  expect(await find({ ...admin, ...(await kubeconfig('kubelet', url)) })).toEqual([{ url }])
})

it("reads the kubelet's certificate from the file that its kubeconfig names", async () => {
  const { url } = await apiServer({ allowsAnonymous: false })
  const { cert, key } = await createLeaf(ca, { commonName: 'kubelet', usages: ['client'], nowMs })
  const pem = join(scratchDirectory({ 'current.pem': cert + key }), 'current.pem')
  const [[path, text]] = Object.entries(await kubeconfig('kubelet', url))
  const users = [{ name: 'it', user: { 'client-certificate': pem, 'client-key': pem } }]
  expect(await find({ [path]: JSON.stringify({ ...JSON.parse(text), users }) })).toEqual([{ url }])
})

it.each([
  ['its endpoint and CA', (url) => ({ servers: [], endpoint: url, caPem: ca.cert }), true],
  ['a lease and the CA', (url) => ({ servers: [url], caPem: ca.cert }), true],
  ['only a lease', (url) => ({ servers: [url] }), true],
  ['an address that another cluster has now', (url) => ({ servers: [url], caPem: otherCa.cert }), false],
  ['invalid addresses', () => ({ servers: ['https://['], endpoint: 'api' }), false],
])('uses data that has %s, on a host without a kubeconfig', async (_, stored, serves) => {
  const { url } = await apiServer()
  expect(await find({}, [stored(url)])).toEqual(serves ? [{ url }] : [])
})

it('trusts each CA that a source names', async () => {
  const { url } = await apiServer()
  const stored = [otherCa, ca].map(({ cert }) => ({ servers: [url], caPem: cert.trim() }))
  expect(await find({}, stored)).toEqual([{ url }])
})

it('sends nothing to a URL without TLS', async () => {
  const { url, users } = await apiServer()
  const plain = url.replace('https', 'http')
  expect([await find({}, [{ servers: [plain], endpoint: plain }]), users.size]).toEqual([[], 0])
})

it('closes its connections', async () => {
  const { url, server } = await apiServer()
  await find({}, [{ servers: [url] }])
  await expect.poll(promisify(server.getConnections.bind(server)), { timeout: 3_000 }).toBe(0)
})

it("verifies servers with the CA of the host's kubeconfig", async () => {
  const { url } = await apiServer()
  expect(await find(await kubeconfig('admin', url, { signer: otherCa }))).toEqual([])
})

it("verifies servers with the host's CA file", async () => {
  const { url } = await apiServer()
  expect(await find({ 'etc/kubernetes/pki/ca.crt': otherCa.cert }, [{ servers: [url] }])).toEqual([])
})

it.each([
  ['trusts another CA', { signer: otherCa }],
  ['verifies nothing', { trusts: null }],
])('sends no credentials from a kubeconfig that %s', async (_, options) => {
  const { url, users } = await apiServer()
  expect(await find(await kubeconfig('admin', url, options), [{ servers: [url], caPem: ca.cert }])).toEqual([{ url }])
  expect([...users]).toEqual([undefined])
})

it.runIf(process.platform === 'linux')("tries the members' hosts at the port of this host's server", async () => {
  const { url, port } = await apiServer({ host: '127.0.0.2' })
  const own = createServer().listen(port, '127.0.0.1')
  onTestFinished(() => own.close())
  await once(own, 'listening')
  const manifest = `kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint: 127.0.0.1:${port}`
  const contents = { 'etc/kubernetes/manifests/kube-apiserver.yaml': manifest }
  expect(await find(contents, [], ['https://127.0.0.2:2379', 'broken'])).toEqual([{ url }])
  const hostWith = (peerUrl) => {
    const flags = { 'advertise-client-urls': 'https://127.0.0.1:2379', 'data-dir': '/data', 'initial-cluster': `a=${peerUrl}` }
    return ownHost({ flag: (name) => flags[name] }, nodeFiles(scratchDirectory(contents)), realClock())
  }
  expect(await hostWith('https://127.0.0.2:2380').servingApis([])).toEqual([{ url }])
  expect(await hostWith('https://127.0.0.1:2380').servingApis(['https://127.0.0.2:2379'])).toEqual([{ url }])
})

it.skipIf(etcdMissing !== undefined)(
  `takes the servers from a member's data or from a snapshot (skipped: ${etcdMissing ?? 'no'})`,
  { timeout: 60_000 },
  async () => {
    const { url, port } = await apiServer()
    const etcd = await startEtcd(1)
    onTestFinished(() => etcd.end())
    const put = { method: 'POST', body: JSON.stringify({ key: btoa(`/registry/masterleases/127.0.0.1:${port}`) }) }
    await vi.waitFor(async () => expect((await fetch(`${etcd.endpoints[0]}/v3/kv/put`, put)).status).toBe(200), 20_000)
    const files = nodeFiles(scratchDirectory({ 'data/member/snap/db': 'damaged', 'data/member-until-1/snap/db': '' }))
    const file = files.locate('/data/member-until-1/snap/db')
    await saveSnapshot(file, { access: { endpoints: etcd.endpoints }, clock: realClock() })
    const hostWith = (dataDir) =>
      ownHost({ flag: (name) => ({ 'advertise-client-urls': etcd.endpoints[0], 'data-dir': dataDir })[name] }, files, realClock())
    expect(await hostWith('/data').servingApis([])).toEqual([{ url }])
    expect(await hostWith('/empty').servingApis([], file)).toEqual([{ url }])
    expect(await hostWith('/empty').servingApis([])).toEqual([])
  },
)
