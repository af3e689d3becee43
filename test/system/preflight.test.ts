/** Runs the preflight checks on a host with real problems. They must report all problems together, with remedies, and change nothing. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { packageDir, quorate } from '../support/hosts/control-plane.js'
import type { Host } from '../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../support/hosts/hosts.js'
import { pauseName } from '../support/hosts/images.js'
import { difference, traces } from '../support/hosts/traces.js'

const missing = missingForHosts('etcd', 'nft', 'taskset')

/** Hosts share the kernel, so the script bind-mounts fake files over those in /proc. */
const breakHostScript = `
sysctl -w net.ipv4.ip_forward=0 net.bridge.bridge-nf-call-iptables=0
: > /etc/machine-id
echo 127.0.0.1 localhost > /etc/hosts
lay() { echo "$2" > /root/lie; mv /root/lie "/root/\${1##*/}"; mount --bind "/root/\${1##*/}" "$1"; }
lay /proc/swaps "$(printf 'Filename Type Size\\n/dev/sda2 partition 1')"
lay /proc/meminfo 'MemTotal: 1048576 kB'
groups=/sys/fs/cgroup/cgroup.controllers
if [ -s $groups ]; then lay $groups 'cpuset cpu io pids'; else lay /proc/cgroups "$(sed 's/^\\(memory.*\\)1$/\\10/' /proc/cgroups)"; fi
for full in /etc/kubernetes /var/lib/kubelet /var/lib/etcd; do mount -t tmpfs -o size=1m tmpfs $full; done
mkdir /etc/kubernetes/manifests /var/lib/etcd/member
touch /etc/kubernetes/manifests/kube-apiserver.yaml
`
const external = `apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
etcd: { external: { endpoints: ['https://a:2379', 'https://b:2379'], caFile: /etc/etcd/ca.crt, certFile: /etc/etcd/c.crt, keyFile: /etc/etcd/c.key } }
`

describe.skipIf(missing !== undefined)(`a misconfigured host${missing ? ` (${missing})` : ''}`, () => {
  let fabric: Fabric
  let host: Host
  beforeAll(async () => {
    fabric = await openFabric({ binds: [packageDir] })
    host = await fabric.addHost('spoiled')
    await host.must(['sh', '-ec', breakHostScript])
    await host.containerd.stop()
    const listen = "for (const port of [6443, 10250, 10257, 10259, 2379, 2380]) require('net').createServer().listen(port)"
    await host.service({ name: 'others', argv: [process.execPath, '-e', listen] }).start()
  }, 60_000)
  afterAll(() => fabric?.close())

  /** Returns the severity and name of each reported check that has a remedy on its next line. */
  const reportedChecks = (text: string) =>
    [...text.matchAll(/\[(ERROR|WARNING) (\S+)\]: .+\n\t+\S.+/g)].map(([, kind, id]) => `${kind} ${id}`)

  it('is rejected with a list of all failures, and is left unchanged', { timeout: 60_000 }, async () => {
    const before = await traces(host)
    const { code, stderr } = await host.exec(['taskset', '-c', '0', ...quorate('init', '--virtual-ip=10.89.0.1')])
    expect(code).toBe(1)
    const failures = [
      'CRI',
      'FileContent--proc-sys-net-ipv4-ip_forward',
      'SystemVerification',
      'NumCPU',
      'Mem',
      'VirtualIP',
      ...[6443, 10_250, 10_257, 10_259, 2379, 2380].map((port) => `Port-${port}`),
      ...['-etc-kubernetes', '-var-lib-kubelet', '-var-lib-etcd'].map((path) => `DiskSpace-${path}`),
      'FileAvailable--etc-kubernetes-manifests-kube-apiserver.yaml',
      'DirAvailable--var-lib-etcd',
    ]
    expect(reportedChecks(stderr).toSorted(), stderr).toEqual(failures.map((id) => `ERROR ${id}`).toSorted())
    expect(difference(before, await traces(host))).toEqual([])
  })

  it('gets warnings for tolerable problems, and errors without root or required programs', { timeout: 60_000 }, async () => {
    host.write('/root/external.yaml', external)
    const checks = quorate('init', 'phase', 'preflight', '--config=/root/external.yaml', '--ignore-preflight-errors=all')
    const before = await traces(host)
    const bare = await host.exec(['/bin/sh', '-c', 'PATH=/nowhere exec "$@"', 'sh', ...checks])
    const warnings = ['Hostname', 'Swap', 'MachineID', 'EtcdMembers', 'FileContent--proc-sys-net-bridge-bridge-nf-call-iptables']
    const ignored = ['FileExisting-nft', 'FileExisting-conntrack', 'FileExisting-ip', 'ExternalEtcdClientCertificates']
    expect(reportedChecks(bare.stdout)).toEqual(expect.arrayContaining([...warnings, ...ignored].map((id) => `WARNING ${id}`)))
    const plain = await host.exec(['setpriv', '--reuid=65534', '--clear-groups', ...quorate('init')])
    expect(reportedChecks(plain.stderr)).toContain('ERROR IsPrivilegedUser')
    expect(difference(before, await traces(host))).toEqual([])
  })

  it('accepts a virtual IP that only the neighbor cache remembers', { timeout: 60_000 }, async () => {
    await host.must(['ip', 'neighbor', 'replace', '10.89.0.5', 'lladdr', '02:00:00:00:00:05', 'dev', 'eth0', 'nud', 'stale'])
    const found = reportedChecks((await host.exec(quorate('init', 'phase', 'preflight', '--virtual-ip=10.89.0.5'))).stderr)
    expect(found).toContain('ERROR CRI')
    expect(found).not.toContain('ERROR VirtualIP')
  })

  it('lists the sandbox image only where a runtime responds', { timeout: 60_000 }, async () => {
    const without = await host.exec(quorate('config', 'images', 'list'))
    expect(without).toMatchObject({ code: 0, stderr: expect.stringContaining('the sandbox (pause) image is not included') })
    const running = await fabric.addHost('running')
    expect(await running.must(quorate('config', 'images', 'list'))).toBe(`${without.stdout}${pauseName}\n`)
    expect(await running.must(quorate('config', 'images', 'pull'))).toContain(`${pauseName} is already on this host`)
  })
})
