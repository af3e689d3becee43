import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { parse, stringify } from 'yaml'
import { processStart } from '../../base/node/process-start.js'
import { realClock } from '../../base/real-clock.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { syncedPaths } from '../../base/testdata/synced-paths.js'
import { resources } from '../../client/resources.js'
import { testApiServer } from '../../client/testdata/api-server.js'
import { createLeaf } from '../../pki/certificates.js'
import { backupSettingsPath } from '../config/backups.js'
import { loadInit } from '../config/load.js'
import { situation } from '../etcd/testdata/model/situations.js'
import { nodeFiles } from '../machine/node-files.js'
import { ensureObjects } from '../objects/ensure.js'
import { endpointObjects } from '../endpoint/objects.js'
import { kubeadmConfigObjects } from '../objects/kubeadm-config.js'
import { hostIo, runBackup } from './backup.js'
import { backupsDirectory, listBackups } from './directory.js'
import { neededBytes } from './disk-space.js'
import { backupStatusPath, parseBackupStatus } from './status.js'
import { clusterText, etcdVersion, initNode } from './testdata/node.js'

const keysPath = '/etc/kubernetes/enc/keys.yaml'
const manifestPath = (name: string): string => `/etc/kubernetes/manifests/${name}.yaml`

/** Returns a node whose etcd is modeled, and which has no etcd to test snapshots with. */
async function node() {
  const { files, cluster } = await initNode(clusterText('controlPlaneEndpoint: 192.168.50.5:6443'))
  const api = await testApiServer()
  onTestFinished(() => api.stop())
  const namespaces = api.client.resource(resources.namespaces)
  await namespaces.get('', 'kube-system').catch(() => namespaces.create({ metadata: { name: 'kube-system' } }))
  await ensureObjects(
    api.client,
    [...kubeadmConfigObjects(cluster), ...endpointObjects({ virtualIP: '192.168.50.5' })].filter(({ kind }) => kind === 'ConfigMap'),
  )
  const etcd = await situation()
  const stopping = new AbortController()
  const host = { freeBytes: 1e12, capacityBytes: 1e12, closedClients: 0, duringSnapshot: () => undefined as void, lines: [] as string[] }
  function survey() {
    const { survey: modeled } = etcd.on('a')
    const saveSnapshot = (file, member) => {
      writeFileSync(file, 'snapshot', { mode: 0o600 })
      host.duringSnapshot()
      return modeled.io.saveSnapshot(file, member)
    }
    return { ...modeled, io: { ...modeled.io, saveSnapshot } }
  }
  const io = {
    client: () => ({ ...api.client, resource: api.client.resource.bind(api.client), close: async () => void host.closedClients++ }),
    survey,
    etcdVersion,
    disk: () => ({ freeBytes: host.freeBytes, capacityBytes: host.capacityBytes }),
  }
  const context = {
    files,
    clock: realClock(),
    launcher: { node: '', entry: '' },
    signal: stopping.signal,
    print: (line) => host.lines.push(line),
  }
  return {
    files,
    etcd,
    host,
    stopping,
    context,
    run: () => runBackup(context, io),
    status: () => parseBackupStatus(files.read(backupStatusPath)),
    configure: (settings: object) =>
      files.write(backupSettingsPath, JSON.stringify({ apiVersion: 'quorate.dev/v1alpha1', kind: 'BackupConfiguration', ...settings })),
  }
}

beforeEach(() => {
  vi.stubEnv('QUORATE_ETCD', '/nonexistent/etcd')
  return () => vi.unstubAllEnvs()
})

describe.skipIf(process.platform !== 'linux')('a backup', () => {
  it('lets init recreate manifests that were edited by hand, with their keys', async () => {
    const { files, run, status } = await node()
    const edit = (name: string, change: (spec, container) => void): void => {
      const pod = parse(files.read(manifestPath(name)))
      change(pod.spec, pod.spec.containers[0])
      files.write(manifestPath(name), stringify(pod))
    }
    files.write(keysPath, 'kind: EncryptionConfiguration')
    edit('kube-apiserver', (spec, container) => {
      container.command = container.command.filter((flag) => !/^--(enable-admission-plugins|allow-privileged)/.test(flag))
      container.command.push('--enable-admission-plugins=AlwaysPullImages', '--encryption-provider-config=/enc/keys.yaml')
      container.volumeMounts.push({ name: 'enc', mountPath: '/enc' })
      container.resources.requests.cpu = '1'
      spec.volumes.push({ name: 'enc', hostPath: { path: '/etc/kubernetes/enc' } })
    })
    edit('etcd', (_, container) => container.command.push('--quota-backend-bytes=8589934592', '--initial-cluster-state=existing'))
    await run()

    const [{ path }] = listBackups(files)
    const blank = nodeFiles(scratchDirectory())
    execFileSync('tar', ['-xzf', files.locate(`${path}/files.tgz`), '-C', blank.locate('/')])
    const rebuilt = await initNode(files.read(`${path}/kubeadm.yaml`), blank)
    const specOf = (host, name: string) => {
      const { spec } = parse(host.read(manifestPath(name)))
      const byName = (a, b) => a.name.localeCompare(b.name)
      for (const list of [spec.volumes, spec.containers[0].volumeMounts]) list.sort(byName)
      return spec
    }

    for (const name of ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'])
      expect(specOf(blank, name)).toEqual(specOf(files, name))
    expect(specOf(blank, 'etcd').containers[0].command).toEqual(specOf(files, 'etcd').containers[0].command.slice(0, -1))
    for (const each of [keysPath, '/etc/kubernetes/pki/ca.key', '/etc/kubernetes/pki/sa.key', '/var/lib/kubelet/config.yaml'])
      expect(blank.read(each)).toBe(files.read(each))
    expect(statSync(blank.locate(keysPath)).mode & 0o777).toBe(0o600)
    expect(rebuilt).toMatchObject({ endpoint: { virtualIP: '192.168.50.5' }, network: { disabled: true } })
    expect(files.list(path).map((name) => statSync(files.locate(`${path}/${name}`)).mode & 0o777)).toEqual(Array(4).fill(0o600))
    expect(status()).toEqual({ succeededAt: expect.any(String), lacksTest: true, history: 1 })
  })

  it("gives the kubelet's own flags only to the node that init sets up", async () => {
    const { files, run } = await node()
    files.write('/etc/default/kubelet', 'KUBELET_EXTRA_ARGS="--node-ip 192.168.50.11 --fail-swap-on --v=2"')
    await run()

    const [{ path }] = listBackups(files)
    const { init } = loadInit({ text: files.read(`${path}/kubeadm.yaml`), name: '' }, { hostname: 'a', address: '10.0.0.1' })
    const flags = init.nodeRegistration.kubeletExtraArgs.map(({ name, value }) => `${name}=${value}`)
    expect(flags).toEqual(expect.arrayContaining(['node-ip=192.168.50.11', 'fail-swap-on=true', 'v=2']))
    expect(execFileSync('tar', ['-tzf', files.locate(`${path}/files.tgz`)], { encoding: 'utf8' })).not.toContain('default/kubelet')
  })

  it("keeps a name that only the API server's certificate has", async () => {
    const { files, run } = await node()
    for (const name of ['crt', 'key']) files.remove(`/etc/kubernetes/pki/apiserver.${name}`)
    await initNode(clusterText('controlPlaneEndpoint: 192.168.50.5:6443\napiServer: { certSANs: [api.example.com] }'), files)
    await run()

    const text = files.read(`${listBackups(files)[0].path}/kubeadm.yaml`)
    expect(loadInit({ text, name: '' }, { hostname: 'a', address: '10.0.0.1' }).cluster.apiServer.certSANs).toContain('api.example.com')
  })

  it.each([
    ['etcd has no quorum', ({ etcd }) => etcd.off('bc'), 'quorum'],
    ['the disk is short of space', ({ host }) => Object.assign(host, { freeBytes: 1.5e11 }), 'has 143052 MiB free. It needs 143756 MiB'],
    [
      'the encryption key changes during the snapshot',
      ({ host, files }) =>
        Object.assign(host, { duringSnapshot: () => files.write('/etc/kubernetes/pki/keys', 'EncryptionConfiguration') }),
      'keys changed',
    ],
    [
      'a key changes during the snapshot',
      ({ host, files }) => Object.assign(host, { duringSnapshot: () => files.write('/etc/kubernetes/pki/sa.key', 'PRIVATE KEY') }),
      'keys changed',
    ],
    ['the settings have a shell string', ({ configure }) => configure({ copyCommand: 'scp $(BACKUP_DIR) a:' }), 'a list of strings'],
    ['the command does not name the backup', ({ configure }) => configure({ copyCommand: ['scp', 'a:'] }), 'contain $(BACKUP_DIR)'],
    ['a setting is misspelled', ({ configure }) => configure({ disable: true }), 'disable'],
    ['the settings are of another kind', ({ configure }) => configure({ kind: 'Pod' }), 'kind BackupConfiguration'],
  ])('fails and deletes nothing if %s', async (_, prepare, why) => {
    const made = await node()
    for (let count = 0; count < 3; count++) await made.run()
    const before = made.files.list(backupsDirectory)
    prepare(made)

    await expect(made.run()).rejects.toThrow(why)
    expect(made.files.list(backupsDirectory)).toEqual(before)
    expect(made.status()).toMatchObject({ succeededAt: expect.any(String), error: expect.stringContaining(why) })
  })

  it('describes its contents, syncs them, and closes its client', async () => {
    const { files, run, host } = await node()
    const synced = syncedPaths()
    await run()

    const [backup] = listBackups(files)
    expect(backup).toMatchObject({ members: ['a', 'b', 'c'], cluster: expect.stringMatching(/^1\/[\w-]{36}$/), isFinished: true })
    expect(host).toMatchObject({ closedClients: 1, lines: [expect.stringContaining('Verified the checksum'), `Saved ${backup.path}`] })
    expect(synced).toContainEqual(expect.stringContaining('files.tgz'))
  })

  it("reads from this node's API server and etcd, and not from the control plane endpoint", async () => {
    const { files } = await initNode(clusterText('controlPlaneEndpoint: 127.0.0.1:1'))
    const ca = { cert: files.read('/etc/kubernetes/pki/ca.crt'), key: files.read('/etc/kubernetes/pki/ca.key') }
    const pair = await createLeaf(ca, { commonName: 'api', usages: ['server'], ipAddresses: ['127.0.0.1'], nowMs: Date.now() })
    const server = createServer(pair, (_, response) => response.end()).listen(0, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    const manifest = files.read(manifestPath('kube-apiserver'))
    files.write(manifestPath('kube-apiserver'), manifest.replace('192.168.50.11:6443', `127.0.0.1:${server.address().port}`))
    const io = hostIo({ files, clock: realClock() })
    const client = io.client()
    onTestFinished(() => client.close())

    expect(await client.raw({ method: 'GET', path: '/version', signal: AbortSignal.timeout(20_000) })).toMatchObject({ status: 200 })
    expect(io.survey().host.clientUrl).toBe('https://192.168.50.11:2379')
  })

  it.each([
    ['is reset', (files) => files.remove('/var/lib/kubelet/config.yaml'), 'NotANode'],
    ['gets another key', (files) => files.write('/etc/kubernetes/pki/sa.key', 'PRIVATE KEY'), 'BackupFailed'],
  ])('does not wait or repeat a step if the node %s during the snapshot', async (_, change, code) => {
    const { files, run, host } = await node()
    host.duringSnapshot = () => change(files)
    await expect(run()).rejects.toMatchObject({ code })
  })

  it('ignores the change of a file without keys', async () => {
    const { files, run, host } = await node()
    host.duringSnapshot = () => files.write('/etc/kubernetes/pki/notes', 'changed')
    await run()
    expect(listBackups(files)).toHaveLength(1)
  })

  it.each([
    ['to make room', (host, sizeBytes) => (host.freeBytes = neededBytes(2, {}, host.capacityBytes) - sizeBytes), ['2', '3', '4']],
    ['that exceed their share of the disk', (host) => (host.capacityBytes = 1), ['3', '4']],
  ])('deletes the oldest backups %s', async (_, prepare, numbers) => {
    const { files, run, host } = await node()
    for (let count = 0; count < 3; count++) await run()
    const [oldest] = listBackups(files)
    prepare(host, oldest.sizeBytes)
    await run()
    expect(listBackups(files).map(({ path }) => /0+(\d)-/.exec(path)[1])).toEqual(numbers)
    expect(host.lines).toContain(`Deleted ${oldest.path}`)
  })

  it("needs room for the largest member's database", async () => {
    const { run, host, etcd } = await node()
    etcd.off('c')
    host.freeBytes = neededBytes(2, {}, host.capacityBytes) - 1
    await expect(run()).rejects.toMatchObject({ code: 'BackupFailed' })
  })

  it('lacks no test on a node with external etcd', async () => {
    const { files, run, status } = await node()
    files.remove(manifestPath('etcd'))
    await run()
    expect(status().lacksTest).toBe(false)
  })

  it('records the history of its latest backup, even if the copy fails', async () => {
    const { run, etcd, configure, status } = await node()
    for (let count = 0; count < 2; count++) await run()
    etcd.off('bc')
    await etcd.on('a').recover()
    configure({ copyCommand: ['false', '$(BACKUP_DIR)'] })
    await expect(run()).rejects.toThrow('exited with 1')
    expect(status().history).toBe(2)
  })

  it('waits for another command for longer than a command would', async () => {
    const { files, run, context } = await node()
    const lock = `/run/quorate-${process.ppid}-${processStart(process.ppid)}.lock`
    files.write(lock, '')
    let hours = 0
    const sleep = async () => ++hours === 3 && files.remove(lock)
    context.clock = { ...context.clock, monotonic: () => hours * 3_600_000, sleep }
    await run()
    expect(listBackups(files)).toHaveLength(1)
  })

  it('is not taken if backups are turned off', async () => {
    const { files, run, configure } = await node()
    configure({ disabled: true })
    await run()
    expect(files.exists(backupsDirectory)).toBe(false)
  })

  it('fails until its copy succeeds, and keeps only the latest attempt', async () => {
    const { files, run, configure, status, host } = await node()
    const target = scratchDirectory()
    for (const [program, why] of [
      ['false', 'exited with 1'],
      ['/nonexistent', 'cannot run'],
    ]) {
      configure({ copyCommand: [program, 'password', '$(BACKUP_DIR)'] })
      await expect(run()).rejects.toThrow(why)
    }
    expect(status().succeededAt).toBeUndefined()
    expect(status().error).not.toContain('password')
    expect(listBackups(files)).toMatchObject([{ path: expect.stringContaining('000002'), isFinished: false }])

    configure({ copyCommand: ['cp', '-r', '$(BACKUP_DIR)/.', target] })
    await run()
    expect(nodeFiles(target).list('/')).toEqual(['backup.json', 'etcd.db', 'files.tgz', 'kubeadm.yaml'])
    expect(listBackups(files)).toMatchObject([{ isFinished: true }])
    expect(host.lines.filter((line) => line.startsWith('Copied'))).toEqual(['Copied it with cp'])
    expect(status().error).toBeUndefined()
  })

  it('starts a history after etcd was recovered', async () => {
    const { files, run, etcd } = await node()
    await run()
    etcd.off('bc')
    await etcd.on('a').recover()
    await run()
    expect(listBackups(files).map(({ history }) => history)).toEqual([1, 2])
  })

  it.each([
    ['continues when it finishes', ({ files }, lock) => files.remove(lock), 1],
    ['can be stopped meanwhile', ({ stopping }) => stopping.abort(), 0],
  ])('waits for another command, and %s', async (_, act, count) => {
    const made = await node()
    const lock = `/run/quorate-${process.ppid}-${processStart(process.ppid)}.lock`
    made.files.write(lock, '')
    const running = made.run()
    await vi.waitUntil(() => made.host.lines.join().includes('Waiting for another'))
    expect(made.files.exists(backupsDirectory)).toBe(false)
    act(made, lock)
    await running

    expect(listBackups(made.files)).toHaveLength(count)
    expect(made.status().error).toBeUndefined()
  })

  it('does not hold the lock during the snapshot', async () => {
    const { files, host, run } = await node()
    mkdirSync(files.locate('/run'))
    const locks: string[][] = []
    host.duringSnapshot = () => void locks.push(files.list('/run'))
    await run()
    expect(locks).toEqual([[]])
  })
})
