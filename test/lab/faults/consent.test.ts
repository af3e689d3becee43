/** A cluster that keeps its quorum survives a mistake on one of its control plane nodes, with every write. */
import { describe, expect, it } from 'vitest'
import { clusterForTest } from '../../support/cluster-for-test.js'
import type { TestCluster } from '../../support/cluster.js'
import { missingForHosts } from '../../support/hosts/hosts.js'

const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl')
const eventually = <T>(read: () => T | Promise<T>) => expect.poll(read, { timeout: 120_000, interval: 1_000 })
const on = (lab: TestCluster, node: string, script: string) => lab.quorate('ssh', node, '--', script)
const onThird = (lab: TestCluster, script: string) => lab.tryQuorate('ssh', 'cp-3', '--', script)
const readyz = (lab: TestCluster, node: string) => on(lab, node, 'curl -sk -m 10 https://127.0.0.1:6443/readyz || true')
const configMaps = async (lab: TestCluster) => (await lab.tryKubectl(['get', 'configmaps', '-o', 'name', '--request-timeout=5s'])).stdout
const create = (lab: TestCluster, name: string) =>
  eventually(async () => (await lab.tryKubectl(['create', 'configmap', name, '--request-timeout=5s'])) && configMaps(lab)).toContain(name)

async function labWithBackup(): Promise<TestCluster> {
  const lab = clusterForTest('consent')
  await lab.quorate('up', 'consent', '--api-port=0', '--driver=namespaces', '--offline', '--workers=0', '--control-plane=compact')
  await on(lab, 'cp-3', 'quorate etcd snapshot save /root/nightly.db')
  return lab
}

describe.skipIf(why !== undefined)(`a healthy majority (skipped: ${why ?? 'no'})`, { timeout: 900_000 }, () => {
  it('is not replaced from behind a firewall, even if its hosts are named as lost', async () => {
    const lab = await labWithBackup()
    const drop = ['dport', 'sport'].map((port) => `iif != lo tcp ${port} { 2379, 2380 } drop;`).join(' ')
    await on(lab, 'cp-3', `nft 'table inet site { chain in { type filter hook input priority -5; ${drop} }; }'`)
    await eventually(() => readyz(lab, 'cp-3')).toContain('[-]etcd failed')
    await create(lab, 'behind-firewall')
    for (const command of ['recover', 'snapshot restore /root/nightly.db'])
      expect(await onThird(lab, `quorate etcd ${command} --lost cp-1,cp-2`)).toMatchObject({
        code: 1,
        stderr: expect.stringContaining('still serves'),
      })
    const { stdout } = await onThird(lab, 'quorate doctor')
    expect(stdout).toContain('firewall')
    expect(stdout).not.toMatch(/lost quorum|etcd recover/)

    await on(lab, 'cp-3', 'nft delete table inet site')
    for (const node of ['cp-3', 'cp-2', 'cp-1']) await eventually(() => readyz(lab, node)).toBe('ok')
    await eventually(() => configMaps(lab)).toContain('behind-firewall')
  })

  it('keeps serving after etcdctl has restored one member, which yields and can rejoin', async () => {
    const lab = await labWithBackup()
    await create(lab, 'after-backup')
    const peer = 'https://10.89.0.13:2380'
    const identity = `--name cp-3 --initial-cluster cp-3=${peer} --initial-advertise-peer-urls ${peer}`
    await on(
      lab,
      'cp-3',
      `$(command -v etcdutl || echo etcdctl) snapshot restore /root/nightly.db --data-dir /var/lib/restored ${identity}`,
    )
    const swap = 'mv /var/lib/etcd/member /var/lib/member.old && mv /var/lib/restored/member /var/lib/etcd/'
    await on(lab, 'cp-3', `systemctl stop kubelet && ${swap} && systemctl start kubelet`)
    await eventually(() => readyz(lab, 'cp-3')).toContain('has kept its quorum')
    for (const node of ['cp-1', 'cp-2']) expect(await readyz(lab, node)).toBe('ok')

    for (const command of ['doctor', 'etcd status', 'etcd recover', 'etcd snapshot save /root/now.db']) {
      const { stdout, stderr } = await onThird(lab, `quorate ${command}`)
      expect(stdout + stderr).toMatch(/restored data/)
      expect(stdout + stderr).toMatch(/quorate etcd unfence["`]/)
    }
    const { stderr } = await lab.tryQuorate('up', 'consent')
    expect(stderr).toContain('have restored etcd data')
    await on(lab, 'cp-3', /quorate etcd rejoin .*/.exec(stderr)[0])
    await lab.quorate('up', 'consent')
    await eventually(() => configMaps(lab)).toContain('after-backup')
  })
})
