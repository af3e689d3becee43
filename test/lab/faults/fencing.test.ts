/** Two of three control plane nodes return after a restore on the third, while a client writes to the cluster's endpoint. */
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { describe, expect, it, onTestFinished } from 'vitest'
import { clusterForTest } from '../../support/cluster-for-test.js'
import type { TestCluster } from '../../support/cluster.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { must, run } from '../../support/programs.js'
import { buildRelease, missingRelease } from '../../support/releases.js'

const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl')
/** Quorate 0.5.0 stored the first fences. */
const firstFencingRelease = '655013a1'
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

const readyz = (lab: TestCluster, node: string) => on(lab, node, 'curl -sk -m 10 https://127.0.0.1:6443/readyz || true')
const configMaps = async (lab: TestCluster) => (await lab.tryKubectl(['get', 'configmaps', '-o', 'name', '--request-timeout=5s'])).stdout
const create = (lab: TestCluster, name: string) =>
  eventually(async () => (await lab.tryKubectl(['create', 'configmap', name, '--request-timeout=5s'])) && configMaps(lab)).toContain(name)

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

  it('are fenced only by force while they have a quorum, and serve again after one command', async () => {
    const lab = clusterForTest('fence')
    await lab.quorate('up', 'fence', '--api-port=0', '--driver=namespaces', '--offline', '--workers=0', '--control-plane=compact')
    const attempt = (node: string, script: string) => lab.tryQuorate('ssh', node, '--', script)
    await on(lab, 'cp-3', 'quorate etcd snapshot save /root/nightly.db')
    await on(lab, 'cp-3', 'systemctl stop kubelet && truncate -s 0 /var/lib/etcd/member/snap/db && rm -r /var/lib/etcd/member/wal')
    await create(lab, 'after-backup')
    expect((await attempt('cp-3', 'quorate etcd snapshot restore /root/nightly.db')).stderr).toContain('etcd still has quorum')

    expect(await on(lab, 'cp-3', 'quorate etcd snapshot restore /root/nightly.db --force')).toMatch(/will be fenced.*cp-1.*cp-2/)
    await expectFenced(lab)
    await create(lab, 'after-restore')
    for (const command of ['status', 'health', 'snapshot save /root/now.db']) {
      const { code, stdout, stderr } = await attempt('cp-1', `quorate etcd ${command}`)
      expect([code, stdout + stderr]).toEqual([1, expect.stringMatching(/FENCED cp-1, cp-2|--fenced/)])
    }
    expect(await on(lab, 'cp-3', 'quorate etcd status')).toContain('FENCED cp-1, cp-2')

    const [advice] = /quorate etcd rejoin .*/.exec(await on(lab, 'cp-1', 'quorate etcd unfence'))
    expect(await readyz(lab, 'cp-3')).toContain('fence failed')
    await eventually(() => configMaps(lab)).toMatch(/^(?!.*after-restore).*after-backup/s)
    const expectNoLoss = await startWriter(lab)
    await on(lab, 'cp-3', advice)
    await lab.quorate('up', 'fence')
    await expectNoLoss()
  })

  it('stay fenced after an upgrade from the release that fenced them', async ({ skip }) => {
    skip(missingRelease(firstFencingRelease) !== undefined, 'needs the git history')
    const lab = clusterForTest('fence')
    const entry = join(await buildRelease(firstFencingRelease, lab.home), 'bin/quorate.js')
    const options = { env: { QUORATE_HOME: lab.home, KUBECONFIG: lab.kubeconfig, HOME: lab.home }, timeoutMs: 600_000 }
    const earlier = (...words: string[]) => must(process.execPath, [entry, ...words], options)
    await earlier('up', 'fence', '--api-port=0', '--driver=namespaces', '--offline', '--workers=0')
    for (const node of old) await earlier('kill', node)
    await earlier('ssh', 'cp-3', '--', 'quorate etcd recover')
    await create(lab, 'after-recovery')
    await run(process.execPath, [entry, 'up', 'fence'], options)
    const pki = '/etc/kubernetes/pki/etcd'
    const get = `etcdctl --cacert ${pki}/ca.crt --cert ${pki}/peer.crt --key ${pki}/peer.key --endpoints https://127.0.0.1:2379 get`
    await eventually(() => earlier('ssh', 'cp-1', '--', `${get} quorate_fencing/replacement || true`)).toContain('successorId')
    await earlier('down', 'fence')

    await expectAdvice(lab, ['up', 'fence'], old)
    await expectFenced(lab)
    await eventually(() => configMaps(lab)).toContain('after-recovery')
    await lab.quorate('kill', 'cp-3')
    await Promise.all(old.map((node) => on(lab, node, 'systemctl restart kubelet')))
    await expectFenced(lab)
    await expectAdvice(lab, ['up', 'fence'], old)
    await eventually(() => readyz(lab, 'cp-3')).toBe('ok')

    const expectNoLoss = await startWriter(lab)
    for (const node of old) await on(lab, node, rejoin)
    await on(lab, 'cp-3', 'quorate upgrade apply --yes')
    for (const node of old) await on(lab, node, 'quorate upgrade node')
    await eventually(() => on(lab, 'cp-3', `${get} quorate_fencing/recovery`)).toContain('"wasWhole":true')
    await expectNoLoss()
    expect(await configMaps(lab)).toContain('after-recovery')
  })
})
