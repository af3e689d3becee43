import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { makeDirectory } from '../base/node/files.js'
import { realClock } from '../base/real-clock.js'
import { scaled } from '../base/timeout-scale.js'
import { type LocalContext, saveTimeoutScale, withClusterLock } from './context.js'
import { clusterPaths, clustersDirectory } from './home/paths.js'
import { thisPlatform } from './home/platform.js'
import { deleteCluster } from './providers/processes/delete.js'
import { openProcessCluster } from './providers/processes/process-cluster.js'

let context: LocalContext
beforeEach(() => {
  const home = mkdtempSync(join(tmpdir(), 'quorate-context-'))
  const platform = thisPlatform()
  context = { home, platform, clock: realClock(), launcher: { node: 'node', entry: 'quorate.js' }, kubeconfigVariable: undefined }
})
afterEach(() => rmSync(context.home, { recursive: true, force: true }))

describe('the lock of a cluster', () => {
  it('serializes the commands that change it', async () => {
    let inside = 0
    const act = () =>
      withClusterLock(context, 'dev', async () => {
        expect(++inside).toBe(1)
        await context.clock.sleep(2)
        inside--
      })
    await Promise.all([act(), act(), act()])
    expect(readdirSync(clustersDirectory(context.home))).toEqual([])
  })

  it('rejects an invalid cluster name', async () => {
    await expect(withClusterLock(context, '../x', async () => 'in')).rejects.toThrow(/invalid cluster name/)
  })

  it('is free after its holder has died', async () => {
    makeDirectory(clustersDirectory(context.home))
    writeFileSync(join(clustersDirectory(context.home), '.dev.lock'), JSON.stringify({ pid: process.pid, start: 'another' }))
    expect(await withClusterLock(context, 'dev', async () => 'in')).toBe('in')
  })
})

it('applies the saved timeout scale to a later command that changes the cluster', async () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  const paths = clusterPaths(context.home, 'dev')
  makeDirectory(paths.dir)
  writeFileSync(paths.state, '{}')
  vi.stubEnv('QUORATE_TIMEOUT_SCALE', '20')
  for (const name of ['dev', 'missing']) saveTimeoutScale(context, name)
  vi.stubEnv('QUORATE_TIMEOUT_SCALE', '')
  expect(await withClusterLock(context, 'dev', async () => scaled(1))).toBe(20)
  expect(readdirSync(clustersDirectory(context.home))).toEqual(['dev'])
})

describe('a cluster by its name', () => {
  it('that does not exist can be deleted, as with kind', async () => {
    expect(await deleteCluster(context, 'dev')).toBe(false)
  })

  it('is rejected if it does not exist or the name is invalid', () => {
    expect(() => openProcessCluster(context, 'dev')).toThrow(/cluster "dev" does not exist/)
    for (const name of ['', 'Dev', '../x', 'a'.repeat(51), '-a'])
      expect(() => openProcessCluster(context, name), name).toThrow(/invalid cluster name/)
  })
})

describe.skipIf(process.platform !== 'linux')('a missing directory that cannot be created', () => {
  it('causes an error with a remedy', () => {
    expect(() => makeDirectory('/proc/quorate/clusters')).toThrow(/\/proc\/quorate\/clusters cannot be written/)
  })
})
