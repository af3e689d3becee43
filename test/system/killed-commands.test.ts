/** Kills local commands at the points that need the most care. `make suite NAME=interrupted` tries every point. */
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, vi } from 'vitest'
import {
  clusterForTest,
  expectDeleted,
  expectNodes,
  expectProcesses,
  expectWholeCopy,
  killAfter,
  saveSource,
  soon,
  upSmallest,
} from '../lab/interrupted/local-cluster.js'
import { isOnPath } from '../support/programs.js'

describe.skipIf(process.platform !== 'linux' || !isOnPath('kubectl'))('a local cluster', { timeout: 600_000 }, () => {
  it('is completed by the command after a killed one', async () => {
    const cluster = clusterForTest()
    await killAfter(cluster, /spawn store/, ...upSmallest)
    await killAfter(cluster, /write kubeconfig\.lock/, ...upSmallest)
    await cluster.quorate(...upSmallest)

    await killAfter(cluster, /write cluster\.json/, 'node', 'add')
    await cluster.quorate('node', 'add')
    await killAfter(cluster, /signal lb/, 'node', 'add', '--control-plane')
    await cluster.quorate('node', 'add', '--control-plane')
    await expectNodes(cluster, ['cp-1', 'cp-2', 'worker-1'])
    await killAfter(cluster, /signal cp-2/, 'node', 'remove', 'cp-2')
    await cluster.quorate('node', 'remove', 'cp-2')

    await killAfter(cluster, /signal cp-1/, 'down')
    await cluster.quorate('up', 'dev')
    await expectNodes(cluster, ['cp-1', 'worker-1'])
    await expectProcesses(cluster, ['cp-1', 'fleet', 'lb', 'store'])

    const other = join(cluster.home, 'other')
    await killAfter(cluster, /write other$/, 'kubeconfig', 'dev', `--kubeconfig=${other}`)
    await killAfter(cluster, /write \.deleted/, 'delete')
    await cluster.quorate('delete')
    expectDeleted(cluster)
    expect(readFileSync(other, 'utf8')).not.toContain('quorate-dev')
  })

  it('is not usable as a copy until up --from has finished', async () => {
    const cluster = clusterForTest()
    const upFrom = saveSource(cluster)
    const rejected = { code: 1, stderr: expect.stringContaining('is an incomplete copy') }
    await killAfter(cluster, /write store\/create/, ...upSmallest)

    await killAfter(cluster, /write store\/data\.mdb/, ...upFrom)
    expect(await cluster.tryQuorate(...upSmallest)).toMatchObject(rejected)

    await killAfter(cluster, /write kubeconfig$/, ...upFrom)
    for (const args of [upSmallest, ['status'], ['start', 'cp-1']]) expect(await cluster.tryQuorate(...args)).toMatchObject(rejected)
    expect(await cluster.quorate('list')).toContain('Incomplete')
    await cluster.quorate('logs', 'store')

    await cluster.quorate(...upFrom)
    await expectWholeCopy(cluster)
    await expectProcesses(cluster, ['cp-1', 'fleet', 'lb', 'store'])

    await cluster.quorate('down')
    rmSync(join(cluster.home, 'clusters/dev/cluster.json'))
    expect((await cluster.tryQuorate(...upFrom)).stderr).toContain('already exists')
  })

  it('can be deleted before it has a cluster.json', async () => {
    const cluster = clusterForTest()
    await killAfter(cluster, /write configuration/, ...upSmallest)
    await cluster.quorate('delete', 'dev')
    expectDeleted(cluster)
  })

  it('is kept when down stops it during its first start', async () => {
    const cluster = clusterForTest()
    const state = join(cluster.home, 'clusters/dev/cluster.json')
    const starting = cluster.tryQuorate(...upSmallest)
    await vi.waitFor(() => expect(existsSync(state)).toBe(true), soon)
    await cluster.quorate('down', 'dev')
    // `up` can finish before `down` has started.
    const { code, stdout, stderr } = await starting
    if (code === 0) expect(stdout).toContain('All nodes are Ready')
    else expect(stderr).toContain('another command stopped')
    expect(existsSync(state)).toBe(true)
    await expectProcesses(cluster, [])
  })
})
