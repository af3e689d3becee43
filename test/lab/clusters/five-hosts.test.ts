/**
 * Tests three control plane nodes and two workers under constant writes. No request may fail during an upgrade, and no acknowledged write
 * may be lost when one host or all hosts fail. The previous release creates the cluster if the git history has it.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { kubernetesVersion } from '../../../src/api/version.js'
import { buildRelease, missingRelease, previousRelease } from '../../support/releases.js'
import { type AdmCluster, makeCluster } from '../../support/hosts/adm-cluster.js'
import { packageDir } from '../../support/hosts/control-plane.js'
import type { Host } from '../../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../../support/hosts/hosts.js'
import { busyboxImage } from '../../support/hosts/images.js'
import { lostWrites, startLoad } from '../../support/hosts/load.js'
import { copyPackage, install, installedCommand, reportedVersion } from '../../support/hosts/packages.js'

const missing = missingForHosts('etcd', 'nft', 'kubectl')
const missingHistory = missingRelease(previousRelease)
/** Both versions are later than any release, so that neither is a downgrade. */
const [nextVersion, laterVersion] = ['90.0.0', '91.0.0']
const patient = { timeout: 150_000, interval: 500 }

describe.skipIf(missing !== undefined)(`five hosts under load${missing ? ` (${missing})` : ''}`, () => {
  const packages = mkdtempSync('/var/tmp/quorate-packages-')
  let fabric: Fabric
  let cluster: AdmCluster
  let oldPackage: string
  let hosts: readonly Host[] = []
  const controlPlanes = () => hosts.slice(0, 3)
  const run = async (host: Host, ...args: string[]) => {
    const { code, stdout, stderr } = await host.exec([...installedCommand, ...args], { timeoutMs: 240_000 })
    expect(code, `${host.name}: ${stdout}\n${stderr}`).toBe(0)
    return stdout
  }

  beforeAll(async () => {
    fabric = await openFabric({ binds: [packageDir, packages] })
    const names = ['cp-1', 'cp-2', 'cp-3', 'worker-1', 'worker-2']
    hosts = await Promise.all(names.map((name) => fabric.addHost(name)))
    oldPackage = missingHistory ? copyPackage(packages, nextVersion) : await buildRelease(previousRelease, packages)
    await Promise.all(hosts.map((host) => install(host, oldPackage)))
    cluster = await makeCluster(fabric, { controlPlanes: controlPlanes(), workers: hosts.slice(3), command: installedCommand })
    await Promise.all(hosts.slice(3).map((host) => host.importImages(busyboxImage('docker.io/library/busybox:1.36'))))
    for (const name of ['steady', 'rolling']) {
      await cluster.kubectl('create', 'deployment', name, '--image=busybox:1.36', '--', 'sh', '-c', 'trap exit TERM; sleep 100000 & wait')
      await cluster.kubectl('rollout', 'status', `deployment/${name}`, '--timeout=110s')
    }
  }, 500_000)
  afterAll(async () => {
    cluster?.stop()
    await fabric?.close()
    rmSync(packages, { recursive: true, force: true })
  }, 120_000)

  /** Upgrades one host after another under load. A rollout after each one proves that the mix of versions runs workloads. */
  async function expectUpgrade(from: string, packageVersion: string): Promise<void> {
    const next = copyPackage(packages, packageVersion)
    const to = await reportedVersion(next)
    expect(to).toContain(`${kubernetesVersion}+quorate.${packageVersion}.`)
    const steadyPods = () =>
      cluster.kubectl('get', 'pods', '-l', 'app=steady', '-o', 'jsonpath={.items[*].status.containerStatuses[*].containerID}')
    const containers = await steadyPods()
    const load = await startLoad(fabric, cluster.kubeconfig, `upgrade-${packageVersion}`)
    for (const [at, host] of hosts.entries()) {
      await install(host, next)
      if (at === 0) expect((await run(host, 'upgrade', 'plan')).replaceAll(/ +/g, ' ')).toContain(`cp-1 control-plane ${from} ${to}`)
      await run(host, 'upgrade', ...(at === 0 ? ['apply', '--yes'] : ['node']))
      // A node counts as Ready from before its restart until its new kubelet reports.
      await cluster.kubectl('wait', `--for=jsonpath={.status.nodeInfo.kubeletVersion}=${to}`, `node/${host.name}`, '--timeout=100s')
      await cluster.kubectl('wait', '--for=condition=Ready', `node/${host.name}`, '--timeout=60s')
      await cluster.kubectl('set', 'env', 'deployment/rolling', `UPGRADED=${host.name}-${packageVersion}`)
      await cluster.kubectl('rollout', 'status', 'deployment/rolling', '--timeout=110s')
      for (const addon of ['daemonset/kube-proxy', 'deployment/coredns'])
        await cluster.kubectl('rollout', 'status', '-n', 'kube-system', addon, '--timeout=110s')
    }
    const report = await load.stop()
    const { acknowledged, failures, longestMs } = report
    console.log(`${from} to ${to}: ${acknowledged.length} writes, ${failures.length} failures, longest write ${Math.round(longestMs)} ms`)
    expect(await lostWrites(cluster, report)).toEqual([])
    expect(failures).toEqual([])
    expect(await steadyPods()).toBe(containers)
    for (const host of controlPlanes())
      expect(JSON.parse(await cluster.kubectl('get', '--raw', '/version', `--server=https://${host.ip}:6443`)).gitVersion).toBe(to)
  }

  it.skipIf(missingHistory)(
    `are upgraded from the previous release, and no request fails${missingHistory ? ` (${missingHistory})` : ''}`,
    { timeout: 600_000 },
    async () => expectUpgrade(await reportedVersion(oldPackage), nextVersion),
  )

  it('are upgraded within a Kubernetes version, and no request fails', { timeout: 600_000 }, async () =>
    expectUpgrade(await reportedVersion(join(packages, nextVersion)), laterVersion),
  )

  it('tolerate the loss of one host, which then rejoins', { timeout: 600_000 }, async () => {
    const tolerations = ['not-ready', 'unreachable'].map((key) => ({
      key: `node.kubernetes.io/${key}`,
      operator: 'Exists',
      effect: 'NoExecute',
      tolerationSeconds: 1,
    }))
    const spec = { template: { spec: { tolerations, terminationGracePeriodSeconds: 1 } } }
    await cluster.kubectl('create', 'deployment', 'app', '--image=busybox:1.36', '--replicas=2', '--', 'sleep', '100000')
    await cluster.kubectl('patch', 'deployment', 'app', '-p', JSON.stringify({ spec }))
    await cluster.kubectl('rollout', 'status', 'deployment/app', '--timeout=90s')
    // Disconnect one control plane node, power off another, and fail a worker. The other hosts are equivalent.
    for (const at of [0, 1, 3]) {
      const host = hosts[at] as Host
      const load = await startLoad(fabric, cluster.kubeconfig, `loss-${at}`)
      const isCut = at % 2 === 0
      await (isCut ? host.cut() : host.powerCut())
      const elsewhere = async () => {
        const pods = await cluster.kubectl(
          'get',
          'pods',
          '-l',
          'app=app',
          '-o',
          'jsonpath={range .items[*]}{.spec.nodeName} {.status.phase} {.metadata.deletionTimestamp}{"\\n"}{end}',
        )
        expect(pods.split('\n').filter((line) => line.endsWith(' Running ') && !line.startsWith(host.name))).toHaveLength(2)
      }
      if (at >= 3) await vi.waitFor(elsewhere, patient)
      else await cluster.kubectl('create', 'configmap', `without-${host.name}`)
      const report = await load.stop()
      console.log(`without ${host.name} the longest write took ${Math.round(report.longestMs)} ms`)
      await (isCut ? host.plug() : cluster.boot(host))
      await vi.waitFor(async () => {
        const ready = await cluster.kubectl('get', 'nodes', '-o', 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}')
        expect(ready).toBe('True True True True True')
      }, patient)
      if (at < 3)
        await vi.waitFor(async () => expect(await run(host, 'etcd', 'status')).toContain('can tolerate 1 member failure'), patient)
      expect(await lostWrites(cluster, report)).toEqual([])
    }
  })

  it('recover automatically after all of them lose power', { timeout: 300_000 }, async () => {
    const load = await startLoad(fabric, cluster.kubeconfig, 'dark')
    await Promise.all(hosts.map((host) => host.powerCut()))
    await Promise.all(hosts.map((host) => cluster.boot(host)))
    await vi.waitFor(async () => {
      expect((await cluster.tryKubectl('create', 'configmap', 'light')).stderr).toMatch(/^$|exists/)
    }, patient)
    const report = await load.stop()
    // An API server whose member is still starting responds with 503. The first list that succeeds must have every write.
    expect(await vi.waitFor(() => lostWrites(cluster, report), patient)).toEqual([])
    // The status of nodes and pods may be stale, so only new pods prove that the cluster works.
    await cluster.kubectl('rollout', 'restart', 'deployment/app')
    await cluster.kubectl('rollout', 'status', 'deployment/app', '--timeout=110s')
  })
})
