/** `quorate etcd recover` on clusters of local processes, on a lab and on hosts. */
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import { restoreToolsMissing } from '../../../src/adm/etcd/testdata/member-machine.js'
import { type TestCluster, upCluster } from '../../support/cluster.js'
import { packageDir, quorate } from '../../support/hosts/control-plane.js'
import type { Host } from '../../support/hosts/host.js'
import { missingForHosts, openFabric } from '../../support/hosts/hosts.js'

const noLab = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'etcdctl', 'systemctl', 'curl')
const limit = { timeout: 900_000 }
const recover = ['etcd', 'recover', '-c', 'lost', '-o', 'json']

/** Creates a cluster with a ConfigMap, and kills its first two members. */
async function withoutQuorum(prefix: string, ...flags: string[]): Promise<TestCluster> {
  const cluster = await upCluster('lost', '--control-planes=3', '--workers=0', ...flags)
  onTestFinished(() => cluster.remove(), limit.timeout)
  await cluster.kubectl('create', 'configmap', 'kept')
  await cluster.quorate('kill', `${prefix}-1`)
  expect(await cluster.tryQuorate(...recover)).toMatchObject({ code: 1, stderr: expect.stringContaining('"code":"ClusterAlive"') })
  await cluster.quorate('kill', `${prefix}-2`)
  return cluster
}

it.skipIf(restoreToolsMissing !== undefined).for([
  ['stacked', 'cp'],
  ['external', 'etcd'],
] as const)(`saves and recovers local %s etcd (skipped: ${restoreToolsMissing ?? 'no'})`, limit, async ([store, prefix]) => {
  const cluster = await withoutQuorum(prefix, `--etcd=${store}`)
  await cluster.quorate('kill', `etcd${store === 'stacked' ? '/cp' : ''}-3`)
  await cluster.quorate('etcd', 'snapshot', 'save', join(cluster.home, 'now.db'))
  expect(JSON.parse(await cluster.quorate(...recover))).toMatchObject({ toRejoin: [] })
  await cluster.kubectl('label', 'configmap', 'kept', 'written=yes')
  await vi.waitFor(async () => expect(await cluster.quorate('etcd', 'status')).toContain('3 of 3'), { timeout: 60_000 })
})

it.skipIf(noLab !== undefined)(`recovers a lab, whose lost hosts rejoin as they start (skipped: ${noLab ?? 'no'})`, limit, async () => {
  const lab = await withoutQuorum('cp', '--driver=namespaces', '--offline', '--control-plane=compact')
  expect(JSON.parse(await lab.quorate(...recover))).toMatchObject({ member: 'cp-3', toRejoin: ['cp-1', 'cp-2'] })
  await lab.kubectl('label', 'configmap', 'kept', 'written=yes')
  expect(await lab.quorate('start', 'cp-1')).toContain('cp-1 has rejoined')
  await lab.quorate('up', 'lost')
  expect(await lab.quorate('ssh', 'cp-2', '--', 'quorate etcd status')).toContain('3 of 3')
  expect(await lab.kubectl('get', 'configmaps', '-l', 'written=yes', '-o', 'name')).toContain('kept')
})

it.skipIf(noLab !== undefined)(`recovers external etcd on hosts, twice in a row (skipped: ${noLab ?? 'no'})`, limit, async () => {
  const fabric = await openFabric({ binds: [packageDir] })
  onTestFinished(() => fabric.close())
  const add = (name: string) => fabric.addHost(name, { containerd: false })
  const [one, two, three] = await Promise.all([add('etcd-1'), add('etcd-2'), add('etcd-3')])
  const etcd = (host: Host, ...args: string[]) => host.must(quorate('etcd', ...args), { timeoutMs: 180_000 })
  const untilHealthy = (count: string) => vi.waitFor(async () => expect(await etcd(one, 'status')).toContain(count), { timeout: 60_000 })
  await etcd(one, 'create', `etcd-1=${one.ip}`, `etcd-2=${two.ip}`, `etcd-3=${three.ip}`, '--output-dir=/root/cluster')
  for (const host of [one, two, three]) {
    cpSync(one.path(`/root/cluster/${host.name}`), host.path('/root/member'), { recursive: true })
    await etcd(host, 'install', '/root/member')
  }
  await untilHealthy('3 of 3')
  await three.powerCut()
  await two.cut()
  await expect(etcd(one, 'recover')).rejects.toThrow('--lost etcd-2,etcd-3')
  expect(await etcd(one, 'recover', '--lost=etcd-2', `--lost=${three.ip}`)).toContain(`rejoin --endpoints https://${one.ip}:2379`)
  await two.plug()
  await expect(etcd(two, 'recover')).rejects.toThrow('already been recovered')
  await etcd(two, 'rejoin')
  await untilHealthy('2 of 2')
  // This member's log contains its promotion from a learner.
  await one.cut()
  expect(JSON.parse(await etcd(two, 'recover', '--lost=etcd-1', '--output=json'))).toMatchObject({ member: 'etcd-2' })
  await etcd(two, 'health')
})
