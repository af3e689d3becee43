/** Labs of the upstream distribution, used as docs/guides/upstream-labs.md describes. The tests of each lab depend on their order. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import type { LoadedRelease } from '../../../src/local/cluster.js'
import type { ClusterStatus } from '../../../src/local/status/status.js'
import { machineState } from '../../support/hosts/machine-state.js'
import { must } from '../../support/programs.js'
import { toleratesOneNode } from '../../support/tolerance.js'
import { expectE2ePasses, kubeletVersions, labNamed, releaseFlags, soon, type TestLab, timeoutMs, untilSettled, upLab } from './labs.js'

vi.setConfig({ testTimeout: timeoutMs, hookTimeout: timeoutMs })

let lab: TestLab
const status = async (): Promise<ClusterStatus> => JSON.parse(await lab.quorate('status', '-o', 'json'))
const mark = (name: string): Promise<string> => lab.kubectl('create', 'configmap', name, '--request-timeout=10s')
const marks = (): Promise<string> => lab.kubectl('get', 'configmaps', '--field-selector=metadata.name!=kube-root-ca.crt', '-o', 'name')

describe('an upstream lab with three control plane nodes', () => {
  const controlPlanes = ['cp-1', 'cp-2', 'cp-3']
  let before: string
  let next: LoadedRelease

  beforeAll(async () => {
    before = await machineState()
    lab = labNamed('upstream')
    await upLab(lab, '1.33', '--workers=0', '--offline')
  })
  afterAll(() => lab?.remove())

  it("runs upstream's kubelet and kubeadm from the paths of the official packages", async () => {
    expect(Object.values(await kubeletVersions(lab))).toEqual(controlPlanes.map(() => expect.stringMatching(/^v1\.33\.\d+$/)))
    expect(await lab.ssh('cp-2', 'kubeadm version -o short')).toMatch(/^v1\.33\.\d+\n$/)
    expect(await lab.ssh('cp-2', 'systemctl cat kubelet')).toContain('/lib/systemd/system/kubelet.service.d/10-kubeadm.conf')
    expect(await status()).toMatchObject({ state: 'Running', tolerance: toleratesOneNode })
  })

  it('passes quorate e2e', () => expectE2ePasses(lab))

  it('has resource metrics and LoadBalancer addresses', async () => {
    await vi.waitFor(async () => expect(await lab.kubectl('top', 'node', 'cp-3')).toMatch(/cp-3 +\d+m/), soon)
    await lab.kubectl('create', 'service', 'loadbalancer', 'web', '--tcp=8080')
    await lab.kubectl('wait', '--for=jsonpath={.status.loadBalancer.ingress[0].ip}', 'service/web', '--timeout=100s')
  })

  it('accepts writes after the node with the virtual IP loses power', async () => {
    const holder = await lab.kubectl('get', 'lease', '-n', 'kube-system', 'quorate-virtual-ip', '-o', 'jsonpath={.spec.holderIdentity}')
    await lab.quorate('kill', holder)
    await vi.waitFor(() => lab.kubectl('annotate', '--overwrite', 'service/web', `lost=${holder}`, '--request-timeout=10s'), soon)
    await lab.quorate('start', holder)
    await vi.waitFor(async () => expect(await status()).toMatchObject({ state: 'Running', tolerance: toleratesOneNode }), soon)
    await untilSettled(lab)
  })

  it('is upgraded by one minor version with kubeadm', async () => {
    next = JSON.parse(await lab.quorate('load', ...releaseFlags('1.34'), '-o', 'json'))
    const { version } = next
    const install = (...names: string[]): string => `apt-get install -y ${names.map((name) => `${name}='${version.slice(1)}-*'`).join(' ')}`
    for (const node of controlPlanes) {
      const upgrade = node === 'cp-1' ? `kubeadm upgrade plan ${version}; kubeadm upgrade apply --yes ${version}` : 'kubeadm upgrade node'
      await lab.ssh(node, "sed -i 's/v1.33/v1.34/' /etc/apt/sources.list.d/kubernetes.list; apt-get update")
      await lab.ssh(node, `${install('kubeadm')}; ${upgrade}`)
    }
    for (const node of controlPlanes)
      await lab.ssh(node, `${install('kubelet', 'kubectl')}; systemctl daemon-reload; systemctl restart kubelet`)
    await vi.waitFor(async () => expect(await kubeletVersions(lab)).toEqual({ 'cp-1': version, 'cp-2': version, 'cp-3': version }), soon)
    await untilSettled(lab)
    // Ready nodes do not show that their kubelets have replaced the mirror pods.
    await vi.waitFor(async () => {
      const images = await lab.kubectl('get', 'pods', '-n', 'kube-system', '-o', 'jsonpath={.items[*].spec.containers[*].image}')
      expect(
        images.split(' ').filter((image) => image.endsWith(`:${version}`)),
        images,
      ).toHaveLength(4 * controlPlanes.length)
    }, soon)
  })

  it('adds a worker of the new version, and passes quorate e2e again', async () => {
    await lab.quorate('node', 'add')
    expect((await kubeletVersions(lab))['worker-1']).toBe(next.version)
    await untilSettled(lab)
    await expectE2ePasses(lab)
    await lab.quorate('node', 'remove', 'worker-1')
  })

  it('restores a snapshot, which restarts every host and keeps the upgrade', async () => {
    const file = join(lab.home, 'snapshot.db')
    await mark('before')
    await lab.quorate('etcd', 'snapshot', 'save', file, '-c', lab.name)
    await mark('after')
    await lab.quorate('etcd', 'snapshot', 'restore', file, '--force', '-c', lab.name)
    expect(await vi.waitFor(marks, soon)).toBe('configmap/before\n')
    expect(await kubeletVersions(lab)).toEqual({ 'cp-1': next.version, 'cp-2': next.version, 'cp-3': next.version })
  })

  it('removes a control plane node with its etcd member', async () => {
    await vi.waitFor(async () => expect(await status()).toMatchObject({ tolerance: toleratesOneNode }), soon)
    await lab.quorate('node', 'remove', 'cp-3')
    const members: { name: string }[] = JSON.parse(await lab.ssh('cp-1', 'quorate etcd members -o json'))
    expect(members.map(({ name }) => name).sort()).toEqual(['cp-1', 'cp-2'])
  })

  it('leaves nothing on the machine after delete', async () => {
    await lab.quorate('delete', lab.name)
    expect(existsSync(join(lab.home, 'clusters', lab.name))).toBe(false)
    expect(await must('ps', ['-eo', 'args'])).not.toContain(lab.home)
    expect(await machineState()).toBe(before)
  })
})

describe('an upstream lab of the oldest supported version with one host', () => {
  beforeAll(async () => {
    lab = labNamed('single')
    await upLab(lab, '1.31', '--control-planes=1', '--workers=0')
  })
  afterAll(() => lab?.remove())

  it('is restored by hand with etcdctl and etcdutl', async () => {
    const pki = '/etc/kubernetes/pki/etcd'
    await mark('before')
    await lab.ssh('cp-1', `etcdctl --cacert ${pki}/ca.crt --cert ${pki}/server.crt --key ${pki}/server.key snapshot save /root/snapshot.db`)
    await mark('after')
    await lab.ssh(
      'cp-1',
      `etcdutl snapshot restore /root/snapshot.db --data-dir /var/lib/etcd-restored
      mv /etc/kubernetes/manifests/kube-*.yaml /root/
      while crictl ps | grep -q kube-apiserver; do sleep 1; done
      sed -i 's|path: /var/lib/etcd$|path: /var/lib/etcd-restored|' /etc/kubernetes/manifests/etcd.yaml
      mv /root/kube-*.yaml /etc/kubernetes/manifests/
      systemctl restart kubelet`,
    )
    await vi.waitFor(async () => expect(await marks()).toBe('configmap/before\n'), soon)
  })
})

describe('an upstream lab with external etcd', () => {
  beforeAll(async () => {
    lab = labNamed('external')
    await upLab(lab, '1.34', '--control-planes=1', '--workers=0', '--etcd=external')
  })
  afterAll(() => lab?.remove())

  it('accepts writes after it loses a member', async () => {
    expect((await status()).store.members.map(({ name, healthy }) => `${name} ${healthy}`)).toEqual([
      'etcd-1 true',
      'etcd-2 true',
      'etcd-3 true',
    ])
    await lab.quorate('kill', 'etcd-1')
    await vi.waitFor(() => lab.kubectl('annotate', '--overwrite', 'namespace/default', 'lost=etcd-1', '--request-timeout=10s'), soon)
  })
})
