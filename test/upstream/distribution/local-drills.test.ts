/** Runs every drill that needs no hosts on upstream's control plane. Each must fail its check at first, and pass it after its solution. */
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { drills } from '../../../src/drills/drills.js'
import { command, type TestCluster } from '../../support/cluster.js'
import { cheats } from '../../system/interop/drills/cheats.js'
import { usesHelm } from '../../system/interop/drills/rehearse.js'
import { isOnPath, must } from '../../support/programs.js'
import { defaultMinor, soon, upUpstream } from './local-cluster.js'

const timeout = 600_000

function withCluster(...flags: string[]) {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await upUpstream(defaultMinor, 'drill', flags)
  }, timeout)
  afterAll(() => cluster?.remove(), timeout)
  const check = async () => JSON.parse((await cluster.tryQuorate('drill', 'check', '-o', 'json')).stdout)
  const rehearse = async (id: string, solve: (filesDirectory: string) => unknown): Promise<void> => {
    onTestFinished(async () => void (await cluster.tryQuorate('drill', 'end')), timeout)
    const { filesDirectory = cluster.home } = JSON.parse(await cluster.quorate('drill', 'start', id, '-o', 'json'))
    expect(await check()).toMatchObject({ mended: false })
    await solve(filesDirectory)
    await vi.waitFor(async () => expect((await check()).faults).toEqual([]), soon)
  }
  return { cluster: () => cluster, rehearse }
}

describe('drills of the API', { timeout }, () => {
  const { cluster, rehearse } = withCluster('--control-planes=1')

  it.for(drills.filter(({ id }) => cheats[id]))('$id', async (drill, { skip }) => {
    if (usesHelm(drill) && !isOnPath('helm')) skip('the solution needs helm on the PATH')
    const { home, kubeconfig } = cluster()
    const env = { HOME: home, QUORATE_HOME: home, KUBECONFIG: kubeconfig, QUORATE: command }
    const script = ['quorate() { node "$QUORATE" "$@"; }', ...drill.solution.mend].join('\n')
    await rehearse(drill.id, (cwd) => must('bash', ['-ec', script], { cwd, env, timeoutMs: soon.timeout }))
  })
})

describe('drills of nodes and processes', { timeout }, () => {
  const { cluster, rehearse } = withCluster()
  const manifest = (node: string, file: string): string => join(cluster().home, 'clusters/drill/nodes', node, 'etc/kubernetes', file)
  const expectCause = (cause: RegExp) =>
    vi.waitFor(async () => {
      const { causes } = JSON.parse((await cluster().tryQuorate('doctor', '-o', 'json')).stdout)
      expect(causes[0]?.cause).toMatch(cause)
    }, soon)

  it.for([
    { id: 'release', cause: /load balancer/, target: 'lb' },
    { id: 'nightshift', cause: /cp-3/, target: 'cp-3' },
    { id: 'warehouse', cause: /worker-1/, target: 'worker-1' },
  ])('$id', ({ id, cause, target }) =>
    rehearse(id, async () => {
      await expectCause(cause)
      await cluster().quorate('start', target)
    }),
  )

  it('audit', () =>
    rehearse('audit', async () => {
      await expectCause(/cp-3 .*audit-log-maxage/)
      const file = manifest('cp-3', 'manifests/kube-apiserver.yaml')
      writeFileSync(file, readFileSync(file, 'utf8').replace('maxage=30d', 'maxage=30'))
    }))

  it('campaign', () =>
    rehearse('campaign', async () => {
      await expectCause(/kube-scheduler/)
      for (const node of ['cp-1', 'cp-2', 'cp-3'])
        renameSync(manifest(node, 'manifests-before-upgrade/kube-scheduler.yaml'), manifest(node, 'manifests/kube-scheduler.yaml'))
    }))

  it('says why standstill cannot run', async () => {
    expect((await cluster().tryQuorate('drill', 'start', 'standstill')).stderr).toContain('embedded store')
  })
})
