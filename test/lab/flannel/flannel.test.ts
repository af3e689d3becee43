/** Labs with real Flannel: instead of the built-in pod network, and installed on top of it. The tests of each lab depend on their order. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { Pod } from '../../../src/api/types/core-v1.js'
import type { Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import type { E2eReport } from '../../../src/e2e/e2e.js'
import { demoImage } from '../../../src/local/providers/hosts/software/demo-image.js'
import { type TestCluster, upCluster } from '../../support/cluster.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { buildFlannel, type Flannel } from './images.js'

vi.setConfig({ testTimeout: 400_000, hookTimeout: 400_000 })
const soon = { timeout: 150_000, interval: 1_000 }
const nodes = ['cp-1', 'worker-1']

let directory: string
let flannel: Flannel
let lab: TestCluster

beforeAll(async () => {
  const missing = missingForHosts('go', 'kubectl', 'nft', 'conntrack', 'etcd', 'systemctl', 'curl', 'xtables-nft-multi')
  if (missing) throw new Error(`cannot test Flannel, because this machine ${missing}`)
  directory = mkdtempSync(join(tmpdir(), 'quorate-flannel-'))
  flannel = await buildFlannel(directory)
}, 2_400_000)
afterAll(() => directory && rmSync(directory, { recursive: true, force: true }))

const ssh = (node: string, ...command: string[]): Promise<string> => lab.quorate('ssh', node, '--', ...command)
const readiness = (): Promise<string> =>
  lab.kubectl('get', 'nodes', '-o', 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}')

function kindConfig(disableDefaultCNI: boolean): string {
  const cluster = { nodes: [{ role: 'control-plane' }, { role: 'worker' }], networking: { disableDefaultCNI } }
  return JSON.stringify({ kind: 'Cluster', apiVersion: 'kind.x-k8s.io/v1alpha4', ...cluster })
}

async function installFlannel(): Promise<void> {
  for (const archive of flannel.archives) {
    writeFileSync(join(directory, 'image.tar'), archive)
    await lab.quorate('load', join(directory, 'image.tar'))
  }
  await lab.kubectlWith(flannel.manifest, 'apply', '-f', '-')
}

async function untilRolledOut(namespace: string, workload: string): Promise<void> {
  await vi.waitFor(() => lab.kubectl('rollout', 'status', '-n', namespace, workload, '--timeout=20s'), soon)
}

/** Starts a web server with a Service, and waits until it is ready. */
async function serve(name: string, nodeName: string, hostPort?: number): Promise<void> {
  const containers = [{ name, image: demoImage, ports: [{ containerPort: 80, hostPort }] }]
  await lab.kubectl('run', name, `--image=${demoImage}`, `--overrides=${JSON.stringify({ spec: { nodeName, containers } })}`)
  await lab.kubectl('expose', 'pod', name)
  await vi.waitFor(() => lab.kubectl('wait', '--for=condition=Ready', `pod/${name}`, '--timeout=20s'), soon)
}

async function expectTraffic(from: string, to: string): Promise<void> {
  const fetchName = (): Promise<string> => lab.kubectl('exec', from, '--', 'timeout', '5', 'wget', '-qO-', `http://${to}`)
  await vi.waitFor(async () => expect((await fetchName()).trim()).toBe(to), soon)
}

async function expectOnlyFlannel(): Promise<void> {
  for (const node of nodes) {
    expect(await ssh(node, 'ls /etc/cni/net.d')).toBe('10-flannel.conflist\n')
    expect(await ssh(node, 'ip -o link; nft list tables')).not.toContain('quorate')
    expect(await ssh(node, 'ip route')).toContain('dev flannel.1')
  }
}

/** Runs `quorate e2e`, which must pass. */
async function checksNotPassed(): Promise<E2eReport['checks']> {
  const { checks }: E2eReport = JSON.parse(await lab.quorate('e2e', '-o', 'json'))
  return checks.filter(({ status }) => status !== 'passed')
}

async function expectHealthy(): Promise<void> {
  await vi.waitFor(async () => {
    const { verdict, causes }: Diagnosis = JSON.parse((await lab.tryQuorate('doctor', '--probe', '-o', 'json')).stdout)
    expect({ verdict, causes }).toEqual({ verdict: 'healthy', causes: [] })
  }, soon)
}

describe('a lab without the built-in pod network', () => {
  beforeAll(async () => {
    lab = await upCluster('own-cni', '--runtime=hosts', '--offline', '--control-planes=1', '--workers=1', '--no-pod-network')
  })
  afterAll(() => lab?.remove())

  it('starts with nodes that are not Ready, and prints the next step', async () => {
    expect(await readiness()).toBe('False False')
    expect(await lab.quorate('up', lab.name)).toMatch(/NotReady until you install a pod network.*10\.244\.0\.0\/16/)
  })

  it("becomes Ready with Flannel's own manifest", async () => {
    await installFlannel()
    await untilRolledOut('kube-flannel', 'daemonset/kube-flannel-ds')
    await untilRolledOut('kube-system', 'deployment/coredns')
    const printed = await lab.quorate('up', lab.name)
    expect(printed).toContain('All nodes are Ready')
    expect(printed).not.toContain('install a pod network')
    await expectOnlyFlannel()
  })

  it('passes quorate e2e, which reports that NetworkPolicies are not enforced', async () => {
    expect(await checksNotPassed()).toMatchObject([
      { id: 'policy', status: 'skipped', message: expect.stringContaining('does not enforce') },
    ])
  })

  it('gives the doctor nothing to report', expectHealthy)

  it('still has only Flannel after an upgrade, and carries traffic', async () => {
    await serve('before', 'cp-1')
    expect(await ssh('cp-1', 'quorate upgrade apply --yes')).toContain('Skipping the addon/network phase')
    await ssh('cp-1', 'quorate upgrade node phase addon')
    await ssh('worker-1', 'quorate upgrade node')
    expect(await lab.kubectl('get', 'daemonsets,configmaps,serviceaccounts', '-A', '-o', 'name')).not.toContain('quorate-network')
    await serve('after', 'worker-1')
    await expectTraffic('after', 'before')
    await expectTraffic('before', 'after')
    await expectOnlyFlannel()
  })
})

describe('a lab with the built-in pod network', () => {
  beforeAll(async () => {
    writeFileSync(join(directory, 'kind.yaml'), kindConfig(false))
    lab = await upCluster('two-cnis', '--runtime=hosts', '--offline', `--config=${join(directory, 'kind.yaml')}`)
  })
  afterAll(() => lab?.remove())

  it('keeps it when asked to leave it out, and says so', async () => {
    const file = join(directory, 'kind.yaml')
    expect((await lab.tryQuorate('up', lab.name, '--no-pod-network')).stderr).toContain('--no-pod-network does not match the cluster')
    writeFileSync(file, kindConfig(true))
    expect(await lab.tryQuorate('up', lab.name, `--config=${file}`)).toMatchObject({
      stderr: expect.stringContaining('--no-pod-network does not match the cluster'),
    })
  })

  it('enforces NetworkPolicies in quorate e2e', async () => {
    expect(await checksNotPassed()).toEqual([])
  })

  it('moves its pods to Flannel when that is installed, and assigns no address twice', async () => {
    await serve('old-1', 'cp-1')
    await serve('old-2', 'worker-1', 8080)
    await installFlannel()
    await vi.waitFor(expectOnlyFlannel, soon)
    for (const name of ['new-1', 'new-2', 'new-3', 'new-4']) await serve(name, 'worker-1')
    await expectTraffic('new-1', 'old-1')
    await expectTraffic('old-1', 'old-2')
    await untilRolledOut('kube-system', 'deployment/coredns')
    const { items }: { items: Pod[] } = JSON.parse(await lab.kubectl('get', 'pods', '-A', '-o', 'json'))
    const addresses = items.filter(({ spec }) => !spec?.hostNetwork).map(({ status }) => status?.podIP)
    expect(addresses).toEqual([...new Set(addresses)])
    expect((await ssh('cp-1', 'curl -sS --max-time 5 http://worker-1:8080')).trim()).toBe('old-2')
    expect(await ssh('worker-1', 'iptables -t nat -S')).not.toContain('quorate')
    expect(await lab.kubectl('get', 'events', '--field-selector=reason=OtherPodNetwork')).toContain('10-flannel.conflist')
  })

  it('gives the doctor nothing to report', expectHealthy)

  it('does not take over again while pods have addresses from Flannel', async () => {
    await lab.kubectl('delete', 'daemonset', '-n', 'kube-flannel', 'kube-flannel-ds', '--cascade=foreground')
    await ssh('worker-1', 'rm /etc/cni/net.d/10-flannel.conflist')
    const logs = (): Promise<string> => lab.quorate('logs', 'quorate-network/worker-1')
    await vi.waitFor(async () => expect(await logs()).toContain('still have addresses from another pod network'), soon)
    expect(await ssh('worker-1', 'ls /etc/cni/net.d')).toBe('')
  })

  it('takes over again after the nodes reboot', async () => {
    await ssh('cp-1', 'rm /etc/cni/net.d/10-flannel.conflist')
    await lab.quorate('down', lab.name)
    await lab.quorate('up', lab.name)
    await expectTraffic('old-1', 'old-2')
    expect(await ssh('worker-1', 'ls /etc/cni/net.d')).toBe('10-quorate.conflist\n')
  })
})
