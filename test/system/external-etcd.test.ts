/** Tests a three-member external etcd cluster with two control plane nodes, including the loss of a host. */
import { cpSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type AdmCluster, makeCluster } from '../support/hosts/adm-cluster.js'
import { packageDir, quorate } from '../support/hosts/control-plane.js'
import type { Host } from '../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../support/hosts/hosts.js'
import { lostWrites, startLoad } from '../support/hosts/load.js'

const missing = missingForHosts('etcd', 'nft', 'kubectl')
const slow = { timeout: 60_000, interval: 300 }

describe.skipIf(missing !== undefined)(`etcd on hosts of its own${missing ? ` (${missing})` : ''}`, () => {
  let fabric: Fabric
  let cluster: AdmCluster
  let members: readonly Host[] = []
  let controlPlanes: readonly Host[] = []
  const run = async (host: Host, ...args: string[]) => {
    const { code, stdout, stderr } = await host.exec(quorate(...args), { timeoutMs: 120_000 })
    expect(code, `${host.name}: ${stdout}\n${stderr}`).toBe(0)
    return stdout
  }

  beforeAll(async () => {
    fabric = await openFabric({ binds: [packageDir] })
    members = await Promise.all(['etcd-1', 'etcd-2', 'etcd-3'].map((name) => fabric.addHost(name, { containerd: false })))
    controlPlanes = await Promise.all(['cp-1', 'cp-2'].map((name) => fabric.addHost(name)))
  }, 60_000)
  afterAll(async () => {
    cluster?.stop()
    await fabric?.close()
  })

  it('is set up with etcd create, and etcd install on each member', { timeout: 60_000 }, async () => {
    const first = members[0] as Host
    await run(first, 'etcd', 'create', ...members.map(({ name, ip }) => `${name}=${ip}`), '--output-dir=/root/etcd-cluster')
    for (const host of members) {
      cpSync(first.path(`/root/etcd-cluster/${host.name}`), host.path(`/root/${host.name}`), { recursive: true })
      await run(host, 'etcd', 'install', `/root/${host.name}`)
    }
    await vi.waitFor(async () => expect(await run(first, 'etcd', 'status')).toContain('3 of 3 voting members healthy'), slow)
  })

  it('serves a cluster, whose joining control plane nodes get its endpoints and certificates', { timeout: 240_000 }, async () => {
    const [from, to] = [members[0], controlPlanes[0]] as [Host, Host]
    cpSync(from.path('/root/etcd-cluster/control-planes'), to.path('/root/control-planes'), { recursive: true })
    cpSync(to.path('/root/control-planes/pki'), to.path('/etc/kubernetes/pki'), { recursive: true })
    cluster = await makeCluster(fabric, { controlPlanes, flags: ['--config=/root/control-planes/kubeadm.yaml'] })
    expect(await cluster.kubectl('get', 'pods', '-n', 'kube-system', '-o', 'name')).not.toContain('pod/etcd')
    expect(await run(controlPlanes[1] as Host, 'etcd', 'members')).toMatch(/etcd-3/)
  })

  it('renews its certificates one member at a time, and keeps its data', { timeout: 120_000 }, async () => {
    const first = members[0] as Host
    await cluster.kubectl('create', 'configmap', 'before-renewal')
    await first.must(['sh', '-c', 'rm -r /root/etcd-cluster/etcd-*/pki'])
    await run(first, 'etcd', 'create', ...members.map(({ name, ip }) => `${name}=${ip}`), '--output-dir=/root/etcd-cluster')
    for (const host of members) {
      const before = host.read('/etc/kubernetes/pki/etcd/server.crt')
      cpSync(first.path(`/root/etcd-cluster/${host.name}`), host.path(`/root/${host.name}`), { recursive: true })
      expect(await run(host, 'etcd', 'install', `/root/${host.name}`)).toContain('new certificates')
      expect(host.read('/etc/kubernetes/pki/etcd/server.crt')).not.toBe(before)
      await vi.waitFor(async () => expect(await run(first, 'etcd', 'status')).toContain('3 of 3 voting members healthy'), slow)
    }
    await cluster.kubectl('get', 'configmap', 'before-renewal')
  })

  it('keeps all acknowledged writes when a host fails', { timeout: 240_000 }, async () => {
    for (const lost of [members[0], members[1], controlPlanes[0]] as Host[]) {
      const load = await startLoad(fabric, cluster.kubeconfig, `without-${lost.name}`)
      await lost.cut()
      await vi.waitFor(
        async () => expect((await cluster.tryKubectl('create', 'configmap', `after-${lost.name}`)).stderr).toMatch(/^$|exists/),
        slow,
      )
      const report = await load.stop()
      await lost.plug()
      expect(await lostWrites(cluster, report)).toEqual([])
      await vi.waitFor(async () => expect(await run(members[2] as Host, 'etcd', 'status')).toContain('3 of 3 voting members healthy'), slow)
    }
  })
})
