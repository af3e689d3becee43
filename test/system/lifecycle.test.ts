/** Tests reset and reboot on a node, with an init script and with systemd. */
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { packageDir, quorate } from '../support/hosts/control-plane.js'
import type { Host } from '../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../support/hosts/hosts.js'
import { asInstalled, difference, traces } from '../support/hosts/traces.js'
import { checkComponents } from './component-checks.js'

const missing = missingForHosts('etcd', 'nft', 'iptables', 'kubectl', 'systemctl')
const slow = { timeout: 90_000, interval: 500 }

describe.skipIf(missing !== undefined)(`a machine before, during and after it is a node${missing ? ` (${missing})` : ''}`, () => {
  let fabric: Fabric
  beforeAll(async () => {
    fabric = await openFabric({ binds: [packageDir] })
  }, 60_000)
  afterAll(() => fabric?.close())

  const flags = ['--pod-network-cidr=10.244.0.0/16']
  const done = async (host: Host, ...args: string[]) => {
    const { code, stdout, stderr } = await host.exec(quorate(...args), { timeoutMs: 120_000 })
    expect(code, `${stdout}\n${stderr}\n${code === 0 ? '' : (await host.exec(['tail', '-n', '60', '/var/log/kubelet.log'])).stdout}`).toBe(
      0,
    )
    return stdout
  }
  /** Runs the command that a repeated reset prints. One more reset removes the directories that are then empty. */
  const deleteLastCopy = async (host: Host) => {
    const [command = 'false'] = /rm -r .*/.exec(await done(host, 'reset', '--force')) ?? []
    await host.must(['sh', '-c', command])
    await done(host, 'reset', '--force')
  }
  const wait = ['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', 'wait', '--for=condition=Ready', '--timeout=5s']
  /** A control plane that has just started refuses connections for a while. */
  const ready = (host: Host) => vi.waitFor(() => host.must([...wait, `node/${host.name}`]), { timeout: 90_000, interval: 500 })

  /** Fills etcd's disk, and recovers as the guide for a single control plane node describes. */
  const surviveFullDisk = async (host: Host) => {
    await host.exec(['dd', 'if=/dev/zero', 'of=/var/lib/etcd/others', 'bs=1M'])
    const write = (name: string) => {
      const create = ['create', 'configmap', name, '--request-timeout=5s', `--from-literal=text=${'x'.repeat(100_000)}`]
      return host.exec(['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', ...create])
    }
    const acknowledged: string[] = []
    while (acknowledged.length < 50 && (await write(`full-${acknowledged.length}`)).code === 0)
      acknowledged.push(`configmap/full-${acknowledged.length}`)
    expect(acknowledged.length).toBeLessThan(50)
    await vi.waitFor(async () => {
      const { code, stderr } = await host.exec(quorate('etcd', 'status'))
      expect({ code, stderr }).toEqual({
        code: 1,
        stderr: expect.stringMatching(/disk that holds \/var\/lib\/etcd is full.*Free up space/),
      })
    }, slow)
    await host.must(['rm', '/var/lib/etcd/others'])
    // A component that can no longer write takes seconds in each phase of the shutdown.
    await done(host, 'restart-components')
    await vi.waitFor(async () => expect((await write('after')).stderr).toMatch(/^$|exists/), slow)
    const kept = await host.must(['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', 'get', 'configmaps', '-o', 'name'])
    expect(acknowledged.filter((name) => !kept.includes(name))).toEqual([])
  }

  it('is restored by a reset after an interrupted init, a complete init or another reset', { timeout: 240_000 }, async () => {
    const host = await fabric.addHost('plain')
    await host.must(['sysctl', '-w', 'net.ipv4.ip_forward=1'])
    await asInstalled(host)
    const before = await traces(host)

    const halfway = host.spawn(quorate('init', ...flags))
    let printed = ''
    await new Promise<void>((resolve) => {
      halfway.stdout.on('data', (chunk: Buffer) => {
        printed += chunk.toString()
        if (printed.includes('[wait-control-plane]')) resolve()
      })
      halfway.once('close', () => resolve())
    })
    await host.exec(['pkill', '-9', '-f', 'quorate.js init'])
    await done(host, 'reset', '--force')
    await deleteLastCopy(host)
    expect(difference(before, await traces(host))).toEqual([])

    await done(host, 'init', ...flags)
    await ready(host)
    await host.reboot()
    // This host has no init system, so the test runs the runlevel's script.
    await host.must(['/etc/rc2.d/S99kubelet', 'start'])
    await ready(host)
    expect(await host.must(['iptables-save'])).toContain('KUBE-IPTABLES-HINT')
    await done(host, 'reset', '--force')
    await host.must(['sh', '-c', 'ls /etc/kubernetes/before-reset-*/pki/ca.key /var/lib/etcd/before-reset-*/member/snap/db'])
    await deleteLastCopy(host)
    expect(difference(before, await traces(host))).toEqual([])
    await host.powerCut()
  })

  it('runs the kubelet as a systemd unit that starts at boot, and components that outlive it', {
    timeout: 360_000,
  }, async () => {
    const host = await fabric.addHost('unit', { init: 'systemd' })
    await host.must(['sysctl', '-w', 'net.ipv4.ip_forward=1'])
    await host.must(['mount', '-t', 'tmpfs', '-o', 'size=600m', 'tmpfs', '/var/lib/etcd'])
    // The host has no registry to pull it from, so the kubelet must provide it.
    await host.must([
      'ctr',
      '-n',
      'k8s.io',
      'images',
      'rm',
      ...(await host.must(['ctr', '-n', 'k8s.io', 'images', 'ls', '-q'])).trim().split('\n'),
    ])
    await done(host, 'init', ...flags)
    await ready(host)
    expect(await host.must(['systemctl', 'status', 'kubelet'])).toContain('active (running)')
    expect(await host.must(['journalctl', '-u', 'kubelet', '--no-pager'])).toMatch(/quorate|kubelet/)
    expect(await host.must(['systemctl', 'is-enabled', 'kubelet'])).toBe('enabled\n')
    await checkComponents(host)
    await surviveFullDisk(host)
    const advice = await done(host, 'reset', '--force')
    expect((await host.exec(['systemctl', 'cat', 'kubelet'])).code).not.toBe(0)

    // The data directory is a file system of its own, and the printed steps bring the cluster back.
    await host.must(['sh', '-c', /cp -aT .*/.exec(advice)?.[0] ?? 'false'])
    await done(host, 'init', ...flags)
    await done(host, ...(/etcd snapshot restore .*/.exec(advice)?.[0].split(' ') ?? []))
    await host.must(['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', 'get', 'configmap', 'after'])
  })
})
