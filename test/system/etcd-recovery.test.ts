/** Tests the recovery of stacked etcd: replacing a member, losing quorum and restoring a snapshot. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type AdmCluster, makeCluster } from '../support/hosts/adm-cluster.js'
import { packageDir, quorate } from '../support/hosts/control-plane.js'
import type { Host } from '../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../support/hosts/hosts.js'

const missing = missingForHosts('etcd', 'etcdctl', 'nft', 'kubectl')
const slow = { timeout: 60_000, interval: 300 }

describe.skipIf(missing !== undefined)(`a stacked cluster that loses members of etcd${missing ? ` (${missing})` : ''}`, () => {
  let fabric: Fabric
  let cluster: AdmCluster
  let one: Host
  let two: Host
  let three: Host
  let four: Host
  const etcd = (host: Host, ...args: string[]) => host.exec(quorate('etcd', ...args), { timeoutMs: 180_000 })
  const done = async (host: Host, ...args: string[]) => {
    const { code, stdout, stderr } = await etcd(host, ...args)
    expect(code, `${stdout}\n${stderr}`).toBe(0)
    return stdout
  }
  const quorum = async (host: Host) =>
    (JSON.parse((await etcd(host, 'status', '-o', 'json')).stdout) as { quorum: { voters: number; margin: number } }).quorum

  beforeAll(async () => {
    fabric = await openFabric({ binds: [packageDir] })
    ;[one, two, three, four] = (await Promise.all(['cp-1', 'cp-2', 'cp-3', 'cp-4'].map((name) => fabric.addHost(name)))) as [
      Host,
      Host,
      Host,
      Host,
    ]
    cluster = await makeCluster(fabric, { controlPlanes: [one, two, three], spares: [four] })
  }, 240_000)
  afterAll(async () => {
    cluster?.stop()
    await fabric?.close()
  })

  it('discovers its members on any control plane node', async () => {
    expect(await done(two, 'status')).toContain('3 of 3 voting members healthy, 2 needed. etcd can tolerate 1 member failure')
    expect(await done(three, 'health')).toMatch(/cp-1 .*is healthy/)
  })

  it('replaces a failed control plane node with a new host, in two commands', { timeout: 120_000 }, async () => {
    await three.powerCut()
    await vi.waitFor(async () => expect((await quorum(one)).margin).toBe(0), slow)
    await done(one, 'member', 'remove', 'cp-3')
    // The etcd member is already removed, but the command still deletes the Node.
    await done(one, 'member', 'remove', 'cp-3', '--delete-node')
    expect(await etcd(one, 'member', 'remove', 'cp-3', '--delete-node')).toMatchObject({
      stderr: expect.stringContaining('no etcd member matches "cp-3"'),
    })
    await cluster.joinControlPlane(four)
    await vi.waitFor(async () => expect(await quorum(one)).toMatchObject({ voters: 3, margin: 1 }), slow)
    expect(await cluster.kubectl('get', 'nodes', '-o', 'name')).toBe('node/cp-1\nnode/cp-2\nnode/cp-4\n')
  })

  it('reports the loss of quorum when two of three members are down, and recovers when one returns', { timeout: 180_000 }, async () => {
    await cluster.kubectl('create', 'configmap', 'kept')
    await done(one, 'snapshot', 'save', '/root/backup.db')
    await cluster.kubectl('create', 'configmap', 'later')
    await Promise.all([two.powerCut(), four.powerCut()])
    const status = await etcd(one, 'status')
    expect(status).toMatchObject({ code: 1, stdout: expect.stringContaining('No quorum: ') })
    expect(status.stdout).toMatch(/cp-2: https:\/\/\S+: (no connection|connect E)/)
    // A write in flight when the leader is lost has an unknown outcome. Later writes are always rejected.
    await vi.waitFor(async () => {
      const refused = await cluster.tryKubectl('create', 'configmap', 'never', '--request-timeout=20s')
      expect(refused).toMatchObject({ code: 1, stderr: expect.stringMatching(/the store cannot be reached: etcd is unavailable/) })
    }, slow)
    // Reads that allow stale data are served from the watch cache.
    const path = '/api/v1/namespaces/default/configmaps?resourceVersion=0'
    expect(await cluster.kubectl('get', '--raw', path)).toContain('"later"')
    await cluster.boot(two)
    await vi.waitFor(async () => expect((await cluster.tryKubectl('create', 'configmap', 'again')).stderr).toMatch(/^$|exists/), slow)
    // Until one API server passes a health check, the load balancer also tries the one that is still starting.
    await vi.waitFor(async () => expect(await cluster.kubectl('get', 'configmap', 'later', '-o', 'name')).toBe('configmap/later\n'), slow)
  })

  it('is restored from a snapshot with one command on each node', { timeout: 240_000 }, async () => {
    const alive = await etcd(one, 'snapshot', 'restore', '/root/backup.db')
    expect(alive).toMatchObject({ code: 1, stderr: expect.stringContaining('etcd still has quorum') })
    const printed = await done(one, 'snapshot', 'restore', '/root/backup.db', '--force')
    const [, endpoints = ''] = /etcd rejoin --endpoints (\S+)/.exec(printed) ?? []
    await vi.waitFor(async () => expect((await cluster.tryKubectl('get', 'configmap', 'kept')).code).toBe(0), slow)
    await vi.waitFor(async () => expect((await cluster.tryKubectl('get', 'configmap', 'later')).stderr).toContain('not found'), slow)
    await done(two, 'rejoin', '--endpoints', endpoints)
    await cluster.boot(four)
    await done(four, 'rejoin')
    await vi.waitFor(async () => expect(await quorum(four)).toMatchObject({ voters: 3, margin: 1 }), slow)
    await vi.waitFor(async () => expect((await cluster.tryKubectl('create', 'configmap', 'after')).stderr).toMatch(/^$|exists/), slow)
  })
})
