/** IPv6 and dual-stack with real containers: in small labs, and with `--runtime cri`. The tests of one lab depend on their order. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { ipFamiliesOf, ipFamilyOf } from '../../../src/api/ip-families.js'
import type { Node, Pod, Service } from '../../../src/api/types/core-v1.js'
import { joinHostPort } from '../../../src/base/host-port.js'
import type { Diagnosis } from '../../../src/doctor/verdict/diagnose.js'
import type { ClusterStatus } from '../../../src/local/status/status.js'
import { demoImage } from '../../../src/manifests/images.js'
import { type TestCluster, upCluster } from '../../support/cluster.js'
import { missingForHosts } from '../../support/hosts/hosts.js'
import { busyboxImage } from '../../support/hosts/images.js'

vi.setConfig({ testTimeout: 300_000, hookTimeout: 300_000 })
const why = missingForHosts('kubectl', 'nft', 'conntrack', 'etcd', 'systemctl', 'curl')
const soon = { timeout: 90_000, interval: 1_000 }
const workerIps = { IPv4: '10.89.0.21', IPv6: 'fd89::21' }

/** Returns the failures and risks that the doctor reports. */
async function diagnosed(cluster: TestCluster): Promise<string[]> {
  const { causes }: Diagnosis = JSON.parse(await cluster.quorate('doctor', '--probe', `--image=${demoImage}`, '-o', 'json'))
  return causes.map(({ cause }) => cause)
}

describe.skipIf(why !== undefined).each(['dual', 'ipv6'] as const)(`a lab with --ip-family %s (skipped: ${why ?? 'no'})`, (choice) => {
  const families = ipFamiliesOf(choice)
  let lab: TestCluster
  const get = async <T>(kind: string, name: string): Promise<T> => JSON.parse(await lab.kubectl('get', kind, name, '-o', 'json'))
  const apply = (object: object) => lab.kubectlWith(JSON.stringify(object), 'apply', '-f', '-')
  const inClient = (...command: string[]) => lab.kubectl('exec', 'client', '--', 'timeout', '5', ...command)
  const fetchFrom = (host: string, port = 80) => inClient('wget', '-qO-', `http://${joinHostPort(host, port)}`)
  const reaches = (host: string, port?: number) => vi.waitFor(async () => expect((await fetchFrom(host, port)).trim()).toBe('web'), soon)
  const webIps = async () => (await get<Pod>('pod', 'web')).status?.podIPs?.map(({ ip }) => ip) ?? []
  const serviceOf = (family: string) => `web-${family.toLowerCase()}`

  beforeAll(async () => {
    lab = await upCluster(choice, '--runtime=hosts', '--offline', '--control-planes=1', '--workers=1', `--ip-family=${choice}`)
    for (const [name, nodeName] of Object.entries({ web: 'worker-1', client: 'cp-1' })) {
      const containers = [{ name, image: demoImage, readinessProbe: { httpGet: { port: 80 }, periodSeconds: 2 } }]
      await apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { app: name } }, spec: { nodeName, containers } })
    }
    for (const family of families) {
      const spec = { type: 'NodePort', ipFamilies: [family], selector: { app: 'web' }, ports: [{ port: 80 }] }
      await apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: serviceOf(family) }, spec })
    }
    await lab.kubectl('wait', '--for=condition=Ready', 'pod/web', 'pod/client', '--timeout=110s')
  })
  afterAll(() => lab?.remove())

  it('gives nodes and pods an address of each family', async () => {
    const expected = families.map((family) => workerIps[family])
    const { spec, status } = await get<Node>('node', 'worker-1')
    expect(status?.addresses?.flatMap(({ type, address }) => (type === 'InternalIP' ? address : []))).toEqual(expected)
    expect(spec?.podCIDRs?.map(ipFamilyOf)).toEqual(families)
    expect((await webIps()).map(ipFamilyOf)).toEqual(families)
    expect((await get<Pod>('pod', 'web')).status?.hostIPs?.map(({ ip }) => ip)).toEqual(expected)
    const { state, nodes }: ClusterStatus = JSON.parse(await lab.quorate('status', '-o', 'json'))
    expect([state, nodes.at(-1)?.address]).toEqual(['Running', expected[0]])
  })

  it('connects pods on different nodes', async () => {
    for (const ip of await webIps()) await reaches(ip)
  })

  it.each(families)('serves an %s Service by name, on its node port and to this machine', async (family) => {
    const { clusterIP = '', ports: [{ nodePort } = {}] = [] } = (await get<Service>('service', serviceOf(family))).spec ?? {}
    expect(ipFamilyOf(clusterIP)).toBe(family)
    await reaches(serviceOf(family))
    const answer = await inClient('nslookup', `-type=${family === 'IPv6' ? 'AAAA' : 'A'}`, `${serviceOf(family)}.default.svc.cluster.local`)
    expect(answer.split(/\s+/)).toContain(clusterIP)
    await reaches(workerIps[family], nodePort)
    await vi.waitFor(async () => expect((await (await fetch(`http://127.0.0.1:${nodePort}`)).text()).trim()).toBe('web'), soon)
  })

  it('lets pods reach the API server, and reports their usage', async () => {
    await vi.waitFor(() => inClient('nc', 'kubernetes', '443', '-e', 'true'), soon)
    await vi.waitFor(() => lab.kubectl('top', 'pod', 'web'), soon)
  })

  it('enforces a NetworkPolicy in each family', async () => {
    const policy = (app: string) => ({
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'web' },
      spec: { podSelector: { matchLabels: { app: 'web' } }, ingress: [{ from: [{ podSelector: { matchLabels: { app } } }] }] },
    })
    await apply(policy('other'))
    for (const ip of await webIps()) await vi.waitFor(() => expect(fetchFrom(ip)).rejects.toThrow('ended with 143'), soon)
    await apply(policy('client'))
    for (const ip of await webIps()) await reaches(ip)
    await lab.kubectl('delete', 'networkpolicy', 'web')
  })

  it('passes the doctor and the end-to-end checks', async () => {
    expect(await diagnosed(lab)).toEqual([])
    await lab.quorate('e2e', `--image=${demoImage}`)
  })

  it('works again after down and up', async () => {
    await lab.quorate('down')
    expect((await lab.tryQuorate('up', choice, '--ip-family=ipv4')).stderr).toContain(`--ip-family is ${choice}, not ipv4`)
    await lab.quorate('up', choice)
    for (const family of families) await reaches(serviceOf(family))
  })

  it.runIf(choice === 'ipv6')('adds a control plane node whose etcd member connects over IPv6', async () => {
    await lab.quorate('node', 'add', '--control-plane')
    const members = async () => (JSON.parse(await lab.quorate('status', '-o', 'json')) as ClusterStatus).store.members
    await vi.waitFor(
      async () =>
        expect(await members()).toMatchObject(['11', '12'].map((last) => ({ healthy: true, endpoint: `https://[fd89::${last}]:2379` }))),
      soon,
    )
  })
})

describe.skipIf(why !== undefined)(`--runtime cri with a kind configuration (skipped: ${why ?? 'no'})`, () => {
  // The default thresholds are percentages of this machine's disk.
  const kubelet = { kind: 'KubeletConfiguration', evictionHard: { 'nodefs.available': '500Mi' }, imageGCHighThresholdPercent: 100 }

  it.each([
    [['IPv6'], { ipFamily: 'ipv6' }],
    [['IPv6', 'IPv4'], { ipFamily: 'dual', serviceSubnet: 'fd00:10:96::/112,10.96.0.0/16' }],
  ])('runs pods with the families %j', async (families, networking) => {
    const dir = mkdtempSync(join(tmpdir(), 'quorate-kind-'))
    onTestFinished(() => rmSync(dir, { recursive: true }))
    const [config, archive] = [join(dir, 'kind.json'), join(dir, 'image.tar')]
    const kubeadmConfigPatches = [JSON.stringify(kubelet)]
    writeFileSync(config, JSON.stringify({ kind: 'Cluster', apiVersion: 'kind.x-k8s.io/v1alpha4', networking, kubeadmConfigPatches }))
    writeFileSync(archive, busyboxImage(demoImage))
    const cluster = await upCluster('cri', '--runtime=cri', `--config=${config}`)
    onTestFinished(() => cluster.remove())
    await cluster.quorate('load', archive)
    await cluster.kubectl('rollout', 'status', '--namespace=kube-system', 'deployment/coredns')
    const ips = await cluster.kubectl('get', 'pods', '--namespace=kube-system', '-l', 'k8s-app=kube-dns', '-o', 'jsonpath={..podIPs[*].ip}')
    expect(ips.split(' ').map(ipFamilyOf)).toEqual(families)
    await cluster.quorate('e2e', `--image=${demoImage}`)
    expect(await diagnosed(cluster)).toEqual([])
  })
})
