/** Tests the drill commands, and the drills that break processes. The doctor must find each fault, and its solution must fix it cleanly. */
import { readdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type TestCluster, upCluster } from '../support/cluster.js'
import { isOnPath } from '../support/programs.js'

describe.skipIf(!isOnPath('kubectl'))('quorate drill (skipped without kubectl)', () => {
  let cluster: TestCluster
  const directory = () => join(cluster.home, 'clusters/drill')
  const manifests = (node: string) => join(directory(), 'nodes', node, 'etc/kubernetes/manifests')
  beforeAll(async () => {
    cluster = await upCluster('drill')
  })
  afterAll(async () => cluster?.remove())

  const causes = async () => {
    const { stdout } = await cluster.tryQuorate('doctor', '-o', 'json')
    return (JSON.parse(stdout) as { causes: { cause: string }[] }).causes.map(({ cause }) => cause).join('\n')
  }
  const expectFixed = async () => expect(await cluster.tryQuorate('drill', 'check')).toMatchObject({ code: 0 })
  const expectReadyPods = async (id: string) => {
    const readiness = 'jsonpath={range .items[*]}{.status.phase}/{.status.conditions[?(@.type=="Ready")].status} {end}'
    for (const namespace of ['kube-system', `drill-${id}`])
      expect(await cluster.kubectl('get', 'pods', '-n', namespace, '-o', readiness)).toMatch(/^(Running\/True\s*)*$/)
  }
  /** Checks that the doctor names the cause, and that `drill check` passes only after the fix, which alone makes the pods ready. */
  const rehearse = async (id: string, cause: RegExp | undefined, applyFix: () => unknown) => {
    expect(await cluster.quorate('drill', 'start', id)).toContain(join(directory(), 'nodes', 'NODE'))
    if (cause) expect(await causes()).toMatch(cause)
    expect(await cluster.tryQuorate('drill', 'check')).toMatchObject({ code: 1, stdout: expect.stringContaining('Not fixed yet') })
    await applyFix()
    await vi.waitFor(() => expectReadyPods(id), { timeout: 60_000, interval: 200 })
    await vi.waitFor(expectFixed, { timeout: 30_000, interval: 200 })
    expect(readdirSync(directory())).not.toContain('drill.json')
  }

  it('starts a drill, gives hints and ends it, one drill at a time', async () => {
    expect(await cluster.quorate('drill', 'start', 'cart')).toContain('drill-cart')
    expect(statSync(join(directory(), 'drill.json')).mode & 0o777).toBe(0o600)
    expect(await cluster.tryQuorate('drill', 'start')).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('cart is already running'),
    })
    expect(await cluster.quorate('drill', 'hint')).not.toBe(await cluster.quorate('drill', 'hint'))
    expect(await cluster.quorate('drill', 'end')).toContain('app=carts')
    expect(await cluster.kubectl('get', 'namespaces')).not.toContain('drill-')
    expect(await cluster.tryQuorate('drill', 'check')).toMatchObject({ code: 1, stderr: expect.stringContaining('no drill is running') })
  })

  it.each(['cart', '--level=1'])('rejects --random with %s', async (argument) => {
    expect(await cluster.tryQuorate('drill', 'start', '--random', argument)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('--random'),
    })
  })

  it('runs an exam across commands, without hints, and exits with 1 for a failing score', async () => {
    expect(await cluster.quorate('drill', 'exam', '--tasks=1', '--minutes=5', '--seed=1')).toContain('Task 1 of 1')
    expect(JSON.parse(await cluster.quorate('drill', 'exam', '-o', 'json'))).toMatchObject({ finished: false, number: 1 })
    expect(await cluster.tryQuorate('drill', 'hint')).toMatchObject({ code: 1, stderr: expect.stringContaining('an exam is running') })
    expect(await cluster.tryQuorate('drill', 'exam', 'next')).toMatchObject({
      code: 1,
      stdout: expect.stringMatching(/Cluster DNS with CoreDNS.*quorate up NAME --driver docker.*not pass with 0%/s),
    })
    expect(readdirSync(directory()).filter((file) => file.startsWith('drill'))).toEqual([])
  }, 180_000)

  it('stops nodes and processes', async () => {
    await rehearse('release', /load balancer/, () => cluster.quorate('start', 'lb'))
    // The doctor is skipped here, because it finds this fault only after the API servers have waited a minute for the store.
    await rehearse('standstill', undefined, () => cluster.quorate('start', 'store'))
    await rehearse('nightshift', /cp-3/, () => cluster.quorate('start', 'cp-3'))
    await rehearse('warehouse', /worker-1/, () => cluster.quorate('start', 'worker-1'))
  }, 180_000)

  it('breaks manifests of static pods', async () => {
    const file = join(manifests('cp-3'), 'kube-apiserver.yaml')
    await rehearse('audit', /kube-apiserver\.yaml on cp-3 .*--audit-log-maxage=30d/, () =>
      writeFileSync(file, readFileSync(file, 'utf8').replace('maxage=30d', 'maxage=30')),
    )
    // The drill restores the original manifest, and must not end before the API server has restarted with it.
    const { components } = JSON.parse(await cluster.quorate('status', '-o', 'json'))
    expect(components).toContainEqual(expect.objectContaining({ name: 'kube-apiserver', node: 'cp-3', ready: true }))
    await rehearse('campaign', /kube-scheduler/, () => {
      for (const node of ['cp-1', 'cp-2', 'cp-3']) {
        const backup = join(manifests(node), '../manifests-before-upgrade/kube-scheduler.yaml')
        renameSync(backup, join(manifests(node), 'kube-scheduler.yaml'))
      }
    })
    expect(JSON.parse(await cluster.quorate('drill', '-o', 'json'))).toContainEqual(expect.objectContaining({ id: 'campaign', done: true }))
  }, 180_000)
})
