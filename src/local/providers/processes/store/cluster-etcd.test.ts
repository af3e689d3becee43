import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { findEtcdPrograms } from '../../../../adm/etcd/programs/programs.js'
import { writeState } from '../../../home/cluster-state.js'
import { etcdMirror, fakeEtcd, release } from '../../../upstream/testdata/etcd-mirror.js'
import { createCluster } from '../create.js'
import { processSpec } from '../process-specs.js'
import { readState } from '../state.js'
import { etcdToRun, ownEtcd, provideEtcd } from './cluster-etcd.js'
import { checkEtcd } from './etcd-check.js'

afterEach(() => vi.unstubAllEnvs())

async function setUp(installed?: string) {
  const mirror = await etcdMirror()
  const { context, options, onPath } = mirror
  const install = (version: string) => {
    onPath.etcd = join(context.home, 'etcd')
    writeFileSync(onPath.etcd, fakeEtcd(version), { mode: 0o755 })
  }
  if (installed) install(installed)
  const create = async (store: 'stacked' | 'external') => {
    const shape = {
      name: 'dev',
      controlPlanes: 1,
      workers: 0,
      runtime: 'sim',
      apiPort: 0,
      portBlock: 20_000,
      kubeconfig: undefined,
    } as const
    return createCluster(context, { ...shape, store, etcdRelease: await provideEtcd(context, options) })
  }
  return { ...mirror, install, create }
}

const advising = (text: string) => expect.objectContaining({ remedy: expect.stringContaining(text) })

describe('a new cluster', () => {
  it.each([
    { installed: undefined, downloaded: release },
    { installed: '3.3.25', downloaded: release },
    { installed: '3.4.23', downloaded: undefined },
  ])('downloads $downloaded if $installed is installed', async ({ installed, downloaded }) => {
    const { context, options, server, lines } = await setUp(installed)
    expect(await provideEtcd(context, options)).toBe(downloaded)
    expect(server.requests).toHaveLength(downloaded ? 2 : 0)
    expect(lines.some((line) => line.startsWith('Warning'))).toBe(installed === '3.3.25')
  })

  it('does not replace a QUORATE_ETCD that fails', async () => {
    const { create, context, server } = await setUp()
    vi.stubEnv('QUORATE_ETCD', join(context.home, 'typo'))
    await expect(create('stacked')).rejects.toThrow('typo --version failed')
    expect(server.requests).toEqual([])
  })

  it('uses the installed etcd if QUORATE_ETCD is empty', async () => {
    const { context, options, lines } = await setUp('3.4.23')
    vi.stubEnv('QUORATE_ETCD', '')
    expect(await provideEtcd(context, options)).toBeUndefined()
    expect(lines).toEqual([])
  })

  it('names the alternatives to a download while it is offline', async () => {
    const { context, options, server } = await setUp()
    server.handlers.set(`/${release}/SHA256SUMS`, (response) => response.destroy())
    await expect(provideEtcd(context, options)).rejects.toMatchObject({
      code: 'EtcdMissing',
      remedy: expect.stringMatching(/QUORATE_ETCD_MIRROR.*Install etcd.*omit --etcd/),
    })
  })
})

it('runs etcd for its version again only if its file has changed', async () => {
  const { context, onPath } = await setUp()
  const runs = join(context.home, 'runs')
  onPath.etcd = join(context.home, 'etcd')
  for (const version of ['3.5.1', '3.6.10']) {
    writeFileSync(onPath.etcd, `${fakeEtcd(version)}echo ${version} >> '${runs}'\n`, { mode: 0o755 })
    expect(etcdToRun(context, {})).toEqual(etcdToRun(context, {}))
  }
  expect(readFileSync(runs, 'utf8')).toBe('3.5.1\n3.6.10\n')
})

describe.each([
  { store: 'stacked', member: 'cp-1', other: 'lb' },
  { store: 'external', member: 'etcd-1', other: 'cp-1' },
] as const)('a cluster with $store etcd', ({ store, member, other }) => {
  it('keeps its downloaded etcd after another one is installed', async () => {
    const { context, create, install } = await setUp()
    const cluster = await create(store)
    const cache = join(context.home, 'cache/etcd', release)
    install('3.4.23')
    expect(() => checkEtcd(context, cluster, [member])).not.toThrow()
    expect(processSpec(context, cluster, member).env).toMatchObject({ QUORATE_ETCD: join(cache, 'etcd') })
    expect(findEtcdPrograms(ownEtcd(context, readState(cluster.paths))).restoreTool).toBe(join(cache, 'etcdutl'))
    rmSync(cache, { recursive: true })
    expect(() => checkEtcd(context, cluster, [member])).toThrow(advising('quorate up dev'))
    writeState(cluster.paths, { ...cluster.state, etcdRelease: '../..' })
    expect(() => readState(cluster.paths)).toThrow('etcdRelease is not a version')
  })

  it('starts a member only with an installed etcd that can open its data', async () => {
    const { context, create, install, onPath } = await setUp('3.5.16')
    const cluster = await create(store)
    const startWith = (version: string) => () => {
      install(version)
      checkEtcd(context, cluster, [member])
    }
    for (const version of ['3.5.1', '3.5.24', '3.6.8']) expect(startWith(version)).not.toThrow()
    for (const version of ['3.4.23', '3.7.0']) expect(startWith(version)).toThrow(`etcd ${version} cannot open the data`)
    delete onPath.etcd
    expect(() => checkEtcd(context, cluster, [member])).toThrow(advising('Put etcd 3.5 first'))
    expect(() => checkEtcd(context, cluster, [other])).not.toThrow()
  })
})
