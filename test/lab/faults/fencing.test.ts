/** Two of three control plane nodes return after a restore on the third, while a client writes to the cluster's endpoint. */
import { setTimeout } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { clusterForTest } from '../../support/cluster-for-test.js'
import type { TestCluster } from '../../support/cluster.js'
import { missingForHosts } from '../../support/hosts/hosts.js'

const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl')
const old = ['cp-1', 'cp-2']
const rejoin = 'quorate etcd rejoin --endpoints https://10.89.0.13:2379'
const eventually = <T>(read: () => T | Promise<T>) => expect.poll(read, { timeout: 120_000, interval: 1_000 })
const on = (lab: TestCluster, node: string, script: string) => lab.quorate('ssh', node, '--', script)

async function restoredLab(flags: string[], loseOthers: string[][]): Promise<TestCluster> {
  const lab = clusterForTest('fence')
  await lab.quorate('up', 'fence', '--api-port=0', '--driver=namespaces', '--offline', '--workers=0', ...flags)
  await on(lab, 'cp-3', 'quorate etcd snapshot save /root/nightly.db')
  for (const words of loseOthers) await lab.quorate(...words)
  await on(lab, 'cp-3', 'quorate etcd snapshot restore /root/nightly.db --force')
  return lab
}

/** Resolves after the first acknowledged write. The result stops the client, and checks that all such writes exist. */
async function startWriter(lab: TestCluster): Promise<() => Promise<void>> {
  const acknowledged: string[] = []
  const stopped = new AbortController()
  onTestFinished(() => stopped.abort())
  const writing = (async () => {
    for (let n = 0; !stopped.signal.aborted; n++) {
      const { code } = await lab.tryKubectl(['create', 'configmap', `write-${n}`, '--request-timeout=5s'])
      if (code === 0) acknowledged.push(`configmap/write-${n}`)
      await setTimeout(200)
    }
  })()
  await eventually(() => acknowledged.length).toBeGreaterThan(0)
  return async () => {
    const before = acknowledged.length
    await eventually(() => acknowledged.length).toBeGreaterThan(before)
    stopped.abort()
    await writing
    const stored = (await lab.kubectl('get', 'configmaps', '-o', 'name')).split('\n')
    expect(acknowledged.filter((name) => !stored.includes(name))).toEqual([])
  }
}

async function expectFenced(lab: TestCluster): Promise<void> {
  for (const node of old) {
    await eventually(() => on(lab, node, 'curl -sk -m 10 https://127.0.0.1:6443/readyz')).toContain(rejoin)
    await eventually(() => on(lab, node, 'ip -4 address')).not.toContain('10.89.0.5/32')
  }
}

async function expectAdvice(lab: TestCluster, words: string[], nodes: string[]): Promise<void> {
  const { code, stderr } = await lab.tryQuorate(...words)
  expect(stderr.match(/quorate ssh .*/g), stderr).toEqual(nodes.map((node) => `quorate ssh ${node} -c fence -- ${rejoin}`))
  expect(code).toBe(1)
}

describe.skipIf(why !== undefined)(`old members of a restored lab (skipped: ${why ?? 'no'})`, { timeout: 1_200_000 }, () => {
  it('are fenced when they boot, stay fenced without the restored node, and rejoin as advised', async () => {
    const lab = await restoredLab(
      ['--control-plane=compact'],
      old.map((node) => ['kill', node]),
    )
    const expectNoLoss = await startWriter(lab)
    await expectAdvice(lab, ['start', 'cp-1'], ['cp-1'])
    await expectAdvice(lab, ['up', 'fence'], old)
    await expectFenced(lab)

    await lab.quorate('kill', 'cp-3')
    await Promise.all(old.map((node) => on(lab, node, 'systemctl restart kubelet')))
    await expectFenced(lab)
    await expectAdvice(lab, ['up', 'fence'], old)
    await eventually(() => on(lab, 'cp-3', 'curl -sk -m 10 https://127.0.0.1:6443/readyz')).toBe('ok')

    for (const node of old) expect(await on(lab, node, rejoin)).toContain('Moved the previous etcd data')
    await lab.quorate('up', 'fence')
    await expectNoLoss()
  })

  it('acknowledge no write when they resume', async () => {
    const lab = await restoredLab(
      ['--control-plane=compact'],
      old.map((node) => ['pause', node]),
    )
    const expectNoLoss = await startWriter(lab)
    for (const node of old) await lab.quorate('resume', node)
    await expectFenced(lab)
    await expectNoLoss()
  })

  it('are fenced when a partition heals', async () => {
    const lab = await restoredLab([], [['partition', 'cp-3']])
    await lab.quorate('heal')
    await expectFenced(lab)
    const expectNoLoss = await startWriter(lab)
    await expectAdvice(lab, ['up', 'fence'], old)
    await expectNoLoss()
  })
})
