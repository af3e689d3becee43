/** `quorate up` and `start` on clusters that time, other programs or a failing disk have affected. */
import { X509Certificate } from 'node:crypto'
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { command } from '../support/cluster.js'
import { isOnPath, must, run } from '../support/programs.js'

const soon = { timeout: 25_000, interval: 100 }
const slow = { timeout: 120_000 }
const dayMs = 24 * 3600_000
const small = ['--control-planes=1', '--workers=1']

/** A private home for the cluster "dev". */
function newHome() {
  const home = mkdtempSync(join(tmpdir(), 'quorate-recovery-'))
  const dir = join(home, 'clusters/dev')
  const env = { QUORATE_HOME: home, KUBECONFIG: join(home, 'kubeconfig') }
  const tryQuorate = (...args: string[]) => run(process.execPath, [command, ...args], { env })
  return {
    home,
    dir,
    tryQuorate,
    quorate: (...args: string[]) => must(process.execPath, [command, ...args], { env }),
    kubectl: (...args: string[]) => must('kubectl', ['--request-timeout=10s', ...args], { env }),
    state: () => JSON.parse(readFileSync(join(dir, 'cluster.json'), 'utf8')),
    /** Runs `up` with its own clock set back. The processes that it starts have the real time. */
    upDaysAgo(days: number, ...args: string[]) {
      const preload = join(home, 'clock.cjs')
      writeFileSync(preload, `const now = Date.now; Date.now = () => now() - ${days * dayMs}`)
      return run(process.execPath, ['--require', preload, command, 'up', 'dev', ...args], { env })
    },
    async remove() {
      await tryQuorate('delete', 'dev')
      rmSync(home, { recursive: true, force: true })
    },
  }
}

function homeForTest() {
  const made = newHome()
  onTestFinished(() => made.remove())
  return made
}

/** Returns every certificate under a directory that is not a CA, by file. */
function leafCertificates(dir: string) {
  const found = new Map<string, X509Certificate>()
  for (const file of readdirSync(dir, { recursive: true, encoding: 'utf8' })) {
    if (!/\.(crt|conf)$|kubeconfig$/.test(file)) continue
    const text = readFileSync(join(dir, file), 'utf8')
    const data = /client-certificate-data: (\S+)/.exec(text)?.[1]
    const certificate = new X509Certificate(data ? Buffer.from(data, 'base64') : text)
    if (!certificate.ca) found.set(file, certificate)
  }
  return found
}

const expiringIn = (dir: string) =>
  [...leafCertificates(dir)].filter(([, { validTo }]) => Date.parse(validTo) < Date.now() + 300 * dayMs).map(([file]) => file)

const identitiesIn = (dir: string) =>
  [...leafCertificates(dir)].map(([file, { subject, subjectAltName, keyUsage }]) => ({ file, subject, subjectAltName, keyUsage }))

async function occupy(port: number) {
  const server = createServer((socket) => socket.destroy())
  await new Promise<void>((resolve, reject) => server.once('error', reject).listen(port, '127.0.0.1', resolve))
  onTestFinished(() => new Promise<void>((resolve) => server.close(() => resolve())))
}

describe.skipIf(!isOnPath('kubectl'))('certificates of an old cluster (skipped without kubectl)', () => {
  it('are renewed before they expire, while the cluster runs', slow, async () => {
    const { home, quorate, kubectl, upDaysAgo } = homeForTest()
    expect(await upDaysAgo(355, ...small)).toMatchObject({ code: 0 })
    await kubectl('create', 'configmap', 'kept')
    const second = join(home, 'second.conf')
    await quorate('kubeconfig', 'dev', '--kubeconfig', second)
    await kubectl('--kubeconfig', second, 'config', 'set', 'current-context', 'other')
    const identities = identitiesIn(home)

    expect(await quorate('up', 'dev')).toMatch(/Renewed \d+ expired or expiring certificates; restarting fleet, cp-1\n/)
    expect(expiringIn(home)).toEqual([])
    expect(identitiesIn(home)).toEqual(expect.arrayContaining(identities))
    expect(await kubectl('get', 'configmap', 'kept', '-o', 'name')).toBe('configmap/kept\n')
    expect(readFileSync(second, 'utf8')).toContain('current-context: other')
    expect(JSON.parse(await quorate('up', 'dev', '-o', 'json'))).toMatchObject({ started: [], renewed: [] })
  })

  it.for(['embedded', 'external'])('are renewed after they have expired (store: %s)', slow, async (store, { skip }) => {
    if (store === 'external' && !isOnPath('etcd')) skip('etcd is not installed')
    const { home, quorate, tryQuorate, kubectl, upDaysAgo } = homeForTest()
    await upDaysAgo(400, ...small, `--etcd=${store}`, '--wait=1s')
    expect(await tryQuorate('node', 'add', '--wait=1s')).toMatchObject({
      code: 1,
      stderr: expect.stringMatching(/expired.*\n.*quorate up dev/),
    })
    await quorate('kill', 'fleet')
    expect(await quorate('start', 'fleet')).toMatch(/Renewed 2 .* Run `quorate up dev`/)
    if (store === 'embedded') await quorate('down', 'dev')

    expect(await quorate('up', 'dev', '--wait=40s')).toContain('Renewed')
    expect(expiringIn(home)).toEqual([])
    expect(await kubectl('get', 'nodes', '--no-headers')).toMatch(/cp-1 +Ready.*\nworker-1 +Ready/)
  })
})

describe.skipIf(!isOnPath('kubectl'))('one cluster through several faults (skipped without kubectl)', () => {
  let cluster: ReturnType<typeof newHome>
  beforeAll(async () => {
    cluster = newHome()
    await cluster.quorate('up', 'dev', ...small)
    await cluster.kubectl('create', 'configmap', 'kept')
  })
  afterAll(() => cluster.remove())
  const expectData = async () => expect(await cluster.kubectl('get', 'configmap', 'kept', '-o', 'name')).toBe('configmap/kept\n')
  const manifest = () => join(cluster.dir, 'nodes/cp-1/etc/kubernetes/manifests/kube-apiserver.yaml')
  const saveManifest = (text: string) => {
    writeFileSync(join(cluster.home, 'manifest'), text)
    renameSync(join(cluster.home, 'manifest'), manifest())
  }

  it('runs the etcd commands on the only cluster, unless they destroy data or a flag selects another store', slow, async () => {
    const file = join(cluster.home, 'backup.db')
    expect(await cluster.quorate('etcd', 'snapshot', 'save', file)).toContain('Saved a snapshot')
    expect(JSON.parse(await cluster.quorate('etcd', 'health', '-o', 'json'))).toMatchObject([{ health: true }])
    const restore = await cluster.tryQuorate('etcd', 'snapshot', 'restore', file)
    expect(restore.code).toBe(1)
    expect(restore.stderr).not.toContain('Using the local cluster')
    expect((await cluster.tryQuorate('etcd', 'health', '--endpoints=ftp://127.0.0.1')).stderr).toContain('is not a valid etcd URL')
  })

  it('replaces an API server that waits for a wrong --etcd-servers', slow, async () => {
    // The grace period is longer than the test, so only an interrupted start frees the port.
    const good = readFileSync(manifest(), 'utf8')
    saveManifest(good.replace('store.sock', 'wrong.sock').replace('\nspec:\n', '\nspec:\n  terminationGracePeriodSeconds: 600\n'))
    await vi.waitFor(async () => expect(await cluster.quorate('logs', 'kube-apiserver/cp-1')).toContain('wrong.sock'), soon)
    saveManifest(good)
    await vi.waitFor(expectData, soon)
  })

  it('rotates the log of a running process', slow, async () => {
    const log = join(cluster.dir, 'run/lb.log')
    appendFileSync(log, `${'x'.repeat(1023)}\n`.repeat(5 * 1024))
    // The load balancer logs the loss of its backend.
    await cluster.quorate('kill', 'cp-1')
    await vi.waitFor(() => expect(statSync(log).size).toBeLessThan(2 ** 20), soon)
    await vi.waitFor(() => expect(readFileSync(log, 'utf8')).toMatch(/^[IWE]\d{4} .* lb] /), soon)
    expect(statSync(`${log}.1`)).toMatchObject({ mode: 0o100600 })
    expect(await cluster.quorate('logs', 'lb')).toContain('Balancing connections')
  })

  it("fails with the store's own error when the store exits", slow, async () => {
    await cluster.quorate('down', 'dev')
    const store = join(cluster.dir, 'store')
    renameSync(store, `${store}.aside`)
    writeFileSync(store, 'not a directory')
    const outcomes = [await cluster.tryQuorate('start', 'store'), await cluster.tryQuorate('up', 'dev', '--wait=10m')]
    await cluster.quorate('down', 'dev')
    rmSync(store)
    renameSync(`${store}.aside`, store)
    for (const { code, stderr } of outcomes) {
      expect(code).toBe(1)
      expect(stderr).toContain('process store exited')
      expect(stderr).toContain(store)
    }
  })

  it("fails with the API server's own error when it keeps exiting", slow, async () => {
    await cluster.quorate('down', 'dev')
    const good = readFileSync(manifest(), 'utf8')
    saveManifest(good.replace('--etcd-servers', '--no-such-flag'))
    const outcome = await cluster.tryQuorate('up', 'dev', '--wait=30s')
    await cluster.quorate('down', 'dev')
    saveManifest(good)
    expect(outcome).toMatchObject({ code: 1, stderr: expect.stringMatching(/kube-apiserver\/cp-1 .*unknown flag: --no-such-flag/) })
  })

  it("fails with the scheduler's own error when it cannot start, also if the cluster is running", slow, async () => {
    await cluster.quorate('down', 'dev')
    const file = manifest().replace('kube-apiserver', 'kube-scheduler')
    const good = readFileSync(file, 'utf8')
    writeFileSync(file, good.replace('--kubeconfig', '--no-such-flag'))
    const outcomes = [await cluster.tryQuorate('up', 'dev'), await cluster.tryQuorate('up', 'dev')]
    await cluster.quorate('down', 'dev')
    writeFileSync(file, good)
    for (const outcome of outcomes)
      expect(outcome).toMatchObject({ code: 1, stderr: expect.stringMatching(/kube-scheduler\/cp-1 .*unknown flag: --no-such-flag/) })
  })

  it('moves to free ports when its own were taken while it was stopped', slow, async () => {
    await cluster.quorate('down', 'dev')
    const before = cluster.state()
    await occupy(before.controlPlanes[0].ports.apiServer)
    expect(await cluster.quorate('up', 'dev')).toContain('are not all free, so the cluster moved')
    const { apiPort, portBlock } = cluster.state()
    expect(portBlock).not.toBe(before.portBlock)
    await expectData()
    expect(await cluster.kubectl('get', 'configmap', 'cluster-info', '-n', 'kube-public', '-o', 'yaml')).toContain(`127.0.0.1:${apiPort}`)
    await vi.waitFor(async () => {
      const { components } = JSON.parse(await cluster.quorate('status', '-o', 'json'))
      expect(components.map(({ ready }: { ready: boolean }) => ready)).toEqual([true, true, true])
      expect(await cluster.kubectl('logs', '-n', 'kube-system', 'kube-apiserver-cp-1')).toContain('Serving securely')
    }, soon)
  })

  it.skipIf(!existsSync('/dev/full'))('starts and serves when no log can be written (skipped without /dev/full)', slow, async () => {
    await cluster.quorate('down', 'dev')
    for (const name of ['store', 'cp-1', 'lb', 'fleet']) {
      const log = join(cluster.dir, `run/${name}.log`)
      rmSync(log)
      if (name === 'fleet') mkdirSync(log)
      else symlinkSync('/dev/full', log)
    }
    const pods = join(cluster.dir, 'nodes/cp-1/var/log/pods')
    rmSync(pods, { recursive: true })
    writeFileSync(pods, 'not a directory')
    await cluster.quorate('up', 'dev', '--wait=30s')
    await expectData()
  })
})

it('gives simultaneous clusters of one name in different homes different ports', slow, async () => {
  const homes = [homeForTest(), homeForTest()]
  await Promise.all(homes.map(({ quorate }) => quorate('up', 'dev', '--control-planes=1', '--workers=0', '--wait=30s')))
  expect(new Set(homes.map(({ state }) => state().portBlock)).size).toBe(2)
})

it('asks for an upgrade when a newer release wrote cluster.json, and changes nothing', slow, async () => {
  const { dir, tryQuorate, quorate } = homeForTest()
  const text = '{"version": 2, "portBlock": 20000, "nodes": []}'
  mkdirSync(dir, { recursive: true })
  writeFileSync(join(dir, 'cluster.json'), text)
  const commands = [
    'up dev',
    'down',
    'delete',
    'status',
    'start cp-1',
    'node add',
    'kubeconfig',
    'logs lb',
    'doctor -c dev',
    'etcd status -c dev',
  ]
  for (const line of commands)
    expect(await tryQuorate(...line.split(' ')), line).toMatchObject({ code: 1, stderr: expect.stringContaining('upgrade Quorate') })
  expect(await quorate('list')).toMatch(/dev +NeedsUpgrade/)
  expect(readdirSync(dir)).toEqual(['cluster.json'])
  expect(readFileSync(join(dir, 'cluster.json'), 'utf8')).toBe(text)
})

it('keeps the data of a cluster that has lost its cluster.json when the start fails', slow, async () => {
  const { dir, tryQuorate } = homeForTest()
  // The store cannot open a directory as its data file.
  const data = join(dir, 'store/data.mdb')
  mkdirSync(data, { recursive: true })
  expect(await tryQuorate('up', 'dev', ...small)).toMatchObject({ code: 1, stderr: expect.stringContaining('process store exited') })
  expect(existsSync(data)).toBe(true)
})
