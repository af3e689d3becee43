import { readdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, it, vi } from 'vitest'
import { packageVersion } from '../../api/version.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { scaled } from '../../base/timeout-scale.js'
import { hostsProvider } from '../providers/hosts/provider.js'
import { manifestBytesMax } from './manifest.js'
import { withSavedCluster } from './reader.js'
import { saveCluster } from './save.js'
import { fakeCluster, pod } from './testdata/fake-cluster.js'
import { lab, simulation } from './testdata/manifests.js'

afterEach(() => void vi.restoreAllMocks())

function saving(change: object = {}, objects: Record<string, object[]> = {}) {
  const fake = fakeCluster({ pods: [pod('db')], ...objects })
  const part = {
    name: 'disk',
    open: vi.fn(async function* () {
      yield Buffer.from('rows')
    }),
  }
  const planSave = async () => ({ cluster: { ...('kind' in change ? {} : lab), ...change }, withParts: (use) => use([part]) })
  vi.spyOn(hostsProvider, 'owns').mockReturnValue(true)
  vi.spyOn(hostsProvider, 'open').mockReturnValue({ ...fake.cluster, files: () => fake.cluster.files(), planSave })
  const directory = scratchDirectory()
  const file = join(directory, 'saved.tar.gz')
  return { ...fake, part, directory, file, save: () => saveCluster(fake.context, 'dev', file, fake.work) }
}

const mounting = (target: string) => ({
  nodes: [{ ...lab.nodes[0], settings: { mounts: [{ source: '/home/a', target, readOnly: false }] } }],
})

it('writes a file that only the user can read, and warns of nothing', async () => {
  const { save, file, messages, work } = saving()
  const report = await save()
  expect(await withSavedCluster(file, async ({ manifest }) => manifest)).toStrictEqual({
    format: 1,
    savedAt: '2027-01-01T00:00:00Z',
    savedBy: packageVersion,
    name: 'dev',
    cluster: lab,
    health: { nodes: [{ name: 'cp-1', reached: [] }], workloads: { 'Pod app/db': 1 }, hasControllers: false },
    claimMounts: [],
  })
  expect(report).toMatchObject({ sizeBytes: statSync(file).size, canCopy: true, needsTrust: false })
  if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600)
  expect(messages).toEqual([])
  expect(work.progress.working).toHaveBeenCalledWith('Saving the data (0 MiB)')
})

it.each([
  ['/tmp/db/rows\n', undefined, /^QuorateError: .*\/tmp\/db of PersistentVolume db/],
  ['/tmp/db/rows\n', true, /^Warning: .*\/tmp\/db of PersistentVolume db/],
  ['', undefined, /^$/],
])('with the files %j in a volume in memory and --best-effort=%s, reports %s', async (stdout, bestEffort, expected) => {
  const persistentvolumes = [{ metadata: { name: 'db' }, spec: { hostPath: { path: '/tmp/db' } } }]
  const { context, file, work, exec, messages } = saving({}, { persistentvolumes })
  exec.mockResolvedValue({ code: 0, stdout })
  expect(await saveCluster(context, 'dev', file, { ...work, bestEffort }).then(() => messages.join(), String)).toMatch(expected)
})

it.each([
  ['on', 'cp-1', true, [['sh', '-c', expect.stringContaining('find -H'), 'sh', '/tmp/db']]],
  ['paused', 'cp-1', true, []],
  ['off', 'cp-1', false, []],
  ['on', 'worker-1', false, []],
])('with a node that is %s and a hostPath in memory on %s, fails: %s', async (power, nodeName, fails, commands) => {
  const spec = {
    nodeName,
    volumes: [{ name: 'db', hostPath: { path: '/tmp/db' } }],
    containers: [{ volumeMounts: [{ name: 'db', mountPath: '/db' }] }],
  }
  const { save, exec } = saving({ nodes: [{ ...lab.nodes[0], power }] }, { pods: [pod('db', { spec })] })
  exec.mockResolvedValue({ code: 0, stdout: '/tmp/db/rows\n' })
  expect(await save().then(() => '', String)).toMatch(fails ? /would not come back: \/tmp\/db/ : /^$/)
  expect(exec.mock.calls.map(([command]) => command)).toEqual(commands)
})

it.each([
  ['', /the search for files in \/tmp\/db on cp-1 failed: Permission denied/],
  ['/tmp/db/rows\n', /would not come back/],
])('does not take a search that fails after the output %j for an empty volume', async (stdout, message) => {
  const { save, exec } = saving({}, { persistentvolumes: [{ metadata: { name: 'db' }, spec: { hostPath: { path: '/tmp/db' } } }] })
  exec.mockResolvedValue({ code: 1, stdout, stderr: 'Permission denied\n' })
  await expect(save()).rejects.toThrow(message)
})

it('warns of mounts, mounted claims and pods that will not come back', async () => {
  const persistentvolumes = [{ metadata: {}, spec: { accessModes: ['ReadWriteOnce'], hostPath: { path: '/data/db' } } }]
  const { save, messages } = saving(mounting('/data'), { persistentvolumes, pods: [pod('once', { spec: { restartPolicy: 'Never' } })] })
  expect(await save()).toMatchObject({ canCopy: false, needsTrust: true, manifest: { claimMounts: ['/home/a'] } })
  expect(messages).toEqual(
    [/^Not saving \/home\/a/, /^Warning: .*Pod app\/once/, /^Warning: the claims in \/home\/a/].map((each) => expect.stringMatching(each)),
  )
})

it.each([
  ['{extensions: [{name: quorate}]}', true],
  ['{}', undefined],
])("records the context kind-dev only if it is the cluster's own: %s", async (entry, expected) => {
  const { save, cluster } = saving()
  const directory = scratchDirectory({ config: `clusters: [{name: kind-dev, cluster: ${entry}}]` })
  cluster.state.mergedInto.push(join(directory, 'missing'), join(directory, 'config'))
  expect((await save()).manifest.kindContext).toBe(expected)
})

it.each([
  ['is stopped', { wasStopped: true }, () => undefined, 0],
  ['has no kubeconfig', {}, ({ cluster }) => (cluster.files = () => Promise.reject(new Error('none'))), 1],
  ['is simulated and has no API', simulation, ({ objects }) => (objects.namespaces = []), 1],
])('saves a cluster that %s without its health', async (_, change, breakIt, warnings) => {
  const fake = saving(change)
  breakIt(fake)
  expect(Object.keys((await fake.save()).manifest)).toEqual(['format', 'savedAt', 'savedBy', 'name', 'cluster'])
  expect([fake.messages.length, fake.context.clock.monotonic()]).toEqual([warnings, 0])
})

it('saves a lab without its API only with --best-effort, because its volumes in memory are unknown', async () => {
  const { save, objects, context, file, work } = saving()
  objects.namespaces = []
  await expect(save()).rejects.toThrow('volumes in memory would be lost unnoticed')
  expect((await saveCluster(context, 'dev', file, { ...work, bestEffort: true })).manifest.health).toBeUndefined()
})

it.each([
  ['a failed survey', {}, { nodes: [null] }, 'Unreachable', 'which workloads'],
  ['a value that a restore would reject', { subnet: 'none' }, {}, 'NotSupported', 'cluster.subnet'],
])('writes nothing after %s', async (_, change, objects, code, message) => {
  const { save, directory } = saving(change, objects)
  await expect(save()).rejects.toMatchObject({ code, message: expect.stringContaining(message) })
  expect(readdirSync(directory)).toEqual([])
})

it('rejects a description that a restore would not read', async () => {
  const { save } = saving()
  vi.spyOn(Buffer, 'byteLength').mockReturnValue(manifestBytesMax + 1)
  await expect(save()).rejects.toThrow('exceeds 64 MiB')
})

it('leaves another file', async () => {
  const { save, file } = saving()
  writeFileSync(file, 'notes')
  await expect(save()).rejects.toMatchObject({ code: 'FileExists' })
})

it('writes nothing after an interruption', async () => {
  const { save, part, interruption, directory } = saving()
  part.open.mockImplementation(async function* () {
    interruption.abort()
    yield Buffer.from('rows')
  })
  await expect(save()).rejects.toMatchObject({ code: 'Interrupted' })
  expect(readdirSync(directory)).toEqual([])
})

it.each([
  ['returns', ({ objects }) => objects.namespaces.push({ metadata: { name: 'default' } }), []],
  ['is interrupted', ({ interruption }) => interruption.abort(), [expect.stringContaining('does not respond yet')]],
])('keeps the file and waits for an API that the freeze has stopped, until it %s', async (_, end, messages) => {
  const fake = saving()
  fake.part.open.mockImplementation(async function* () {
    fake.objects.namespaces = []
    yield Buffer.from('rows')
  })
  fake.context.clock.timer(scaled(1_000), () => end(fake))
  await fake.save()
  expect([fake.messages, readdirSync(fake.directory)]).toEqual([messages, ['saved.tar.gz']])
  expect(fake.context.clock.monotonic()).toBeGreaterThanOrEqual(scaled(1_000))
})
