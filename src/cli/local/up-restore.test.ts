import { once } from 'node:events'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { Engine } from '../../local/engine/engine.js'
import { clusterPaths } from '../../local/home/paths.js'
import { blockSize } from '../../local/home/port-allotment.js'
import { hostsProvider } from '../../local/providers/hosts/provider.js'
import { processesProvider } from '../../local/providers/processes/provider.js'
import { lab, manifestOf, simulation } from '../../local/saved/testdata/manifests.js'
import { writeSavedCluster } from '../../local/saved/writer.js'
import { binariesFor } from '../../local/upstream/binaries.js'
import { serveRelease, writeFakeBinaries } from '../../local/upstream/testdata/release-server.js'
import { localContext } from './context.js'
import { restoreFromFile } from './up-restore.js'

let messages: string[]
let home: string

beforeEach(() => {
  messages = []
  home = scratchDirectory()
  vi.stubEnv('KUBECONFIG', join(home, 'config'))
  vi.stubEnv('QUORATE_DRIVER', '')
  vi.stubEnv('QUORATE_KUBERNETES_DIR', '')
})

afterEach(() => {
  vi.restoreAllMocks()
  vi.unstubAllEnvs()
})

/** Returns the options with which the provider would start the cluster. */
async function restore(cluster: object, flags = {}, env = {}) {
  const file = join(scratchDirectory(), 'saved.tar.gz')
  const work = { progress: { working: vi.fn(), done: (text: string) => messages.push(text) }, signal: new AbortController().signal, env }
  await writeSavedCluster(file, manifestOf(cluster), [], { signal: work.signal, onProgress: vi.fn() })
  const start = (_context, options) => Promise.reject(Object.assign(new Error('stopped at the provider'), { options }))
  for (const provider of [hostsProvider, processesProvider]) vi.spyOn(provider, 'up').mockImplementation(start)
  const allFlags = { restore: file, init: true, wait: 5, ...flags }
  return restoreFromFile({ ...localContext(), home }, 'copy', file, allFlags, work).catch((error) => error.options ?? Promise.reject(error))
}

it('takes the kind of cluster from the file, and says that a lab runs its programs', async () => {
  const settings = { dnsDomain: 'a.test' }
  const common = { name: 'copy', waitMs: 5, layout: { settings } }
  expect(await restore({ ...simulation, settings })).toMatchObject({ ...common, runtime: 'sim', store: 'embedded' })
  expect(messages).toEqual([])
  expect(await restore({ ...lab, settings, offline: true })).toMatchObject({ ...common, runtime: 'hosts', store: 'stacked', offline: true })
  expect(messages).toEqual([expect.stringContaining("a node's privileges")])
})

it('rejects a pinned version that the saved cluster does not have', async () => {
  vi.stubEnv('QUORATE_KUBERNETES_VERSION', '1.33')
  await expect(restore(simulation)).rejects.toThrow('QUORATE_KUBERNETES_VERSION does not match')
})

it('passes on the flags that the file does not decide', async () => {
  const flags = { trust: true, driver: 'podman', apiPort: 7000, kubeconfig: '/k', nodeImage: 'own' }
  expect(await restore(lab, flags)).toMatchObject(flags)
})

it.each([
  [simulation, { workers: 3 }, '--workers conflicts'],
  [simulation, { driver: 'docker' }, '--driver has no effect'],
  [simulation, { nodeImage: 'own' }, '--node-image'],
  [simulation, { kubernetesDir: '/k' }, '--kubernetes-dir has no effect'],
  [lab, { driver: 'namespaces' }, 'need a node image'],
])('rejects flags that do not fit: %#', async (cluster, flags, cause) => {
  await expect(restore(cluster, flags)).rejects.toMatchObject({ code: 'BadUsage', message: expect.stringContaining(cause) })
})

it.each([
  ['', 'docker'],
  ['podman', 'podman'],
  ['namespaces', 'docker'],
])('with QUORATE_DRIVER=%s, restores a lab of Docker in %s', async (preferred, driver) => {
  vi.stubEnv('QUORATE_DRIVER', preferred)
  expect((await restore(lab)).driver).toBe(driver)
})

it('keeps the port of the API only if the user chose it and it is free', async () => {
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const apiPort = server.address().port
  const portWith = async (portBlock: number) => (await restore({ ...simulation, apiPort, portBlock })).apiPort
  expect([await portWith(apiPort), messages]).toEqual([undefined, []])
  expect([await portWith(apiPort + 1), await portWith(apiPort - blockSize)]).toEqual([undefined, undefined])
  expect(messages).toEqual([expect.stringContaining('is in use'), expect.stringContaining('is in use')])
  await once(server.close(), 'close')
  expect(await portWith(apiPort + 1)).toBe(apiPort)
})

it('leaves a stopped cluster its port, and takes that of a deleted one', async () => {
  const saved = { ...simulation, apiPort: 19_443, portBlock: 20_000 }
  const paths = clusterPaths(home, 'dev')
  mkdirSync(paths.dir, { recursive: true })
  writeFileSync(paths.state, JSON.stringify(saved))
  expect((await restore(saved)).apiPort).toBeUndefined()
  for (const apiPort of [19_443, 20_020]) await expect(restore(saved, { apiPort })).rejects.toThrow('belongs to cluster "dev"')
  expect((await restore(saved, { apiPort: 0 })).apiPort).toBe(0)
  rmSync(paths.dir, { recursive: true })
  expect((await restore(saved)).apiPort).toBe(19_443)
})

describe.skipIf(process.platform !== 'linux')("upstream's binaries", () => {
  const settings = { upstream: { version: 'v1.34.3' } }

  it('are not downloaded for a simulated cluster without --trust', async () => {
    const { url, requests } = await serveRelease()
    const env = { QUORATE_KUBERNETES_MIRROR: url, QUORATE_ETCD_MIRROR: `${url}/etcd` }
    await expect(restore({ ...simulation, settings }, {}, env)).rejects.toMatchObject({ code: 'TrustRequired' })
    expect(requests).toEqual([])
    expect((await restore({ ...simulation, settings }, { trust: true }, env)).layout.settings).toMatchObject(settings)
    expect(requests).toContainEqual(expect.stringMatching(/kube-apiserver$/))
  })

  it("come from the user's directory", async () => {
    const stdout = JSON.stringify({ OSType: 'linux', Architecture: process.arch === 'x64' ? 'x86_64' : 'aarch64', CgroupVersion: '1' })
    vi.spyOn(Engine.prototype, 'run').mockResolvedValue({ code: 0, stdout, stderr: '' })
    const [variable, flag] = [1, 2].map(() => writeFakeBinaries(scratchDirectory(), 'v1.34.3', binariesFor.lab))
    const directoryWith = async (flags: object) => (await restore({ ...lab, settings }, flags)).layout.settings.upstream.directory
    vi.stubEnv('QUORATE_KUBERNETES_DIR', variable)
    expect([await directoryWith({}), await directoryWith({ kubernetesDir: flag })]).toEqual([variable, flag])
  })
})

describe('a cluster of the same name', () => {
  function existing({ isIncomplete }) {
    const { incompleteCopy } = clusterPaths(home, 'copy')
    mkdirSync(dirname(incompleteCopy), { recursive: true })
    if (isIncomplete) writeFileSync(incompleteCopy, '')
    vi.spyOn(hostsProvider, 'owns').mockReturnValue(true)
    vi.spyOn(hostsProvider, 'open').mockReturnValue({})
    return vi.spyOn(hostsProvider, 'delete').mockResolvedValue(true)
  }

  it('stays if it is whole', async () => {
    const remove = existing({ isIncomplete: false })
    await expect(restore(simulation)).rejects.toThrow('"copy"')
    expect(remove).not.toHaveBeenCalled()
  })

  it('is replaced if it is an incomplete copy, unless the restore is rejected', async () => {
    const remove = existing({ isIncomplete: true })
    await expect(restore(simulation, { driver: 'docker' })).rejects.toThrow('--driver')
    expect(remove).not.toHaveBeenCalled()
    await restore(simulation)
    expect(messages).toEqual([expect.stringContaining('Deleted the incomplete copy')])
  })
})
