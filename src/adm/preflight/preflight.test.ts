import { describe, expect, it } from 'vitest'
import { loadInit } from '../config/load.js'
import type { NodeFiles } from '../machine/node-files.js'
import type { InspectedRuntime } from '../machine/runtime-settings.js'
import { type Check, runChecks } from './check.js'
import { type FirstPreflight, firstChecks } from './first-checks.js'
import { controlPlaneChecks, familiesOf, joinChecks, networkChecks, nodeChecks, workerChecks } from './init-checks.js'

interface Fake {
  readonly files?: Readonly<Record<string, string>>
  readonly busy?: readonly number[]
  readonly root?: boolean
  readonly programs?: readonly string[]
  readonly cpus?: number
  readonly memory?: number
  readonly syncMs?: number
  readonly config?: string
  readonly runtimeError?: string
  readonly freeBytes?: number
  readonly taken?: boolean
  readonly etcdProblems?: string[]
  readonly services?: readonly string[]
  readonly ranges?: string
  readonly nameless?: true
  readonly enabled?: readonly string[]
  readonly runtime?: Partial<InspectedRuntime>
  readonly cniVersions?: readonly string[] | 'unknown'
  readonly fixedOomScore?: true
  readonly etcdAt?: string
  readonly network?: 'other' | 'unknown'
  /** The output of each program that is installed and succeeds. */
  readonly outputs?: Readonly<Record<string, string>>
}

const plugins = Object.fromEntries(['bridge', 'host-local', 'portmap', 'loopback'].map((name) => [`/usr/lib/cni/${name}`, '']))
const systemd = { '/run/systemd/system': '' }
const dropIn = 'systemd/system/kubelet.service.d/10-kubeadm.conf'
const kubeadmDropIn = { ...systemd, [`/usr/lib/${dropIn}`]: '[Service]\nExecStart=\nExecStart=/usr/bin/kubelet $KUBELET_CONFIG_ARGS\n' }
const [drops, accepts] = ['-P FORWARD DROP\n-A FORWARD -j DOCKER-USER\n', '-P FORWARD ACCEPT\n']
const nftChain = (family: string, name: string) =>
  JSON.stringify({ nftables: [{ metainfo: {} }, { chain: { family, table: 'filter', name, hook: 'forward', policy: 'drop' } }] })
const ubuntuRuntime = { cniDirectories: ['/opt/cni/bin'] }

/** Returns a host that passes all checks, with the overrides in `fake`. */
function context(fake: Fake = {}): FirstPreflight & { caCertPath: string } {
  const texts: Record<string, string> = {
    '/proc/sys/net/ipv4/ip_forward': '1\n',
    '/proc/swaps': 'Filename Type Size Used Priority\n',
    '/etc/machine-id': 'a\n',
    '/sys/fs/cgroup/cgroup.controllers': 'cpuset cpu io memory pids\n',
    ...plugins,
    ...fake.files,
  }
  const files = {
    read: (path: string) => texts[path],
    exists: (path: string) => path in texts,
    kind: (path: string) => (path in texts ? 'directory' : undefined),
    list: (path: string) => Object.keys(texts).flatMap((each) => (each.startsWith(`${path}/`) ? [each.slice(path.length + 1)] : [])),
  } as unknown as NodeFiles
  const text = fake.config ?? 'apiVersion: kubeadm.k8s.io/v1beta4\nkind: InitConfiguration\n'
  const { init, cluster } = loadInit({ text, name: 'c' }, { hostname: 'cp-1', address: '10.0.0.1' })
  return {
    machine: {
      files,
      isRoot: () => fake.root ?? true,
      isPortFree: async (port) => !(fake.busy ?? []).includes(port),
      hasProgram: (name) => (fake.programs ?? ['nft', 'conntrack', 'mount', 'ip']).includes(name) || name in (fake.outputs ?? {}),
      output: async (program) => fake.outputs?.[program],
      findProgram(_name, searchPath) {
        const directory = fake.etcdAt ?? '/usr/bin'
        return searchPath?.split(':').includes(directory) === false ? undefined : `${directory}/etcd`
      },
      isNameKnown: async (name) => !fake.nameless && !name.endsWith('.invalid'),
      async runtime() {
        if (fake.runtimeError) throw new Error(fake.runtimeError)
        const cni = { cniDirectories: ['/usr/lib/cni'], cniKey: 'bin_dir', hasInternalLoopback: false } as const
        return {
          ...cni,
          name: 'containerd',
          sandboxImage: 'registry.k8s.io/pause:3.10',
          hasSandboxImage: true,
          restrictsOomScore: false,
          ...fake.runtime,
        }
      },
      cniVersions: async () => (fake.cniVersions === 'unknown' ? undefined : (fake.cniVersions ?? ['0.4.0', '1.0.0'])),
      canLowerOomScore: async () => !fake.fixedOomScore && fake.root !== false,
      isServiceEnabled: async (name) => fake.enabled?.includes(name) ?? false,
      runtimeError: async () => fake.runtimeError,
      freeBytes: () => fake.freeBytes ?? 2 ** 34,
      isAddressTaken: async () => fake.taken ?? false,
      isServiceActive: async (name) => fake.services?.includes(name) ?? false,
      etcdProblems: async () => fake.etcdProblems ?? [],
      cpuCount: () => fake.cpus ?? 2,
      memoryBytes: () => fake.memory ?? 2 ** 31,
      syncMs: () => fake.syncMs ?? 1,
    },
    node: init.nodeRegistration,
    cluster,
    bindPort: init.localAPIEndpoint.bindPort,
    virtualIP: '10.0.0.5',
    caCertPath: '/etc/kubernetes/pki/ca.crt',
    podSubnet: '10.244.0.0/16',
    families: familiesOf([fake.ranges]),
    ...(fake.network === 'unknown' ? {} : { builtInNetwork: fake.network !== 'other' }),
  }
}

const all: readonly Check<ReturnType<typeof context>>[] = [
  ...nodeChecks,
  ...networkChecks,
  ...controlPlaneChecks,
  ...joinChecks,
  ...workerChecks,
  ...firstChecks,
]
const external = `apiVersion: kubeadm.k8s.io/v1beta4
kind: ClusterConfiguration
etcd: { external: { endpoints: ['https://a:2379'], caFile: /etc/etcd/ca.crt, certFile: /etc/etcd/c.crt, keyFile: /etc/etcd/c.key } }`
const etcdFiles = { '/etc/etcd/ca.crt': 'x', '/etc/etcd/c.crt': 'x', '/etc/etcd/c.key': 'x' }
const even = external.replace("['https://a:2379']", "['https://a:2379', 'https://b:2379']")

describe('preflight', () => {
  it('finds nothing on a correctly prepared host', async () => {
    expect(await runChecks(all, context(), [])).toEqual({ warnings: [] })
  })

  it.each<[string, Fake]>([
    ['IsPrivilegedUser', { root: false }],
    ['Port-10250', { busy: [10_250] }],
    ['Port-6443', { busy: [6443] }],
    ['Port-10257', { busy: [10_257] }],
    ['Port-2379', { busy: [2379] }],
    ['CRI', { runtimeError: 'nobody answers at /run/containerd/containerd.sock' }],
    ['SystemVerification', { files: { '/sys/fs/cgroup/cgroup.controllers': 'cpuset cpu io pids\n' } }],
    ['DiskSpace--etc-kubernetes', { freeBytes: 2 ** 20 }],
    ['DiskSpace--var-lib-kubelet', { freeBytes: 2 ** 20 }],
    ['DiskSpace--var-lib-etcd', { freeBytes: 200 * 2 ** 20 }],
    ['VirtualIP', { taken: true }],
    ['FileContent--proc-sys-net-ipv4-ip_forward', { files: { '/proc/sys/net/ipv4/ip_forward': '0\n' } }],
    ['FileExisting-nft', { programs: ['conntrack', 'mount', 'ip'] }],
    ['FileExisting-conntrack', { programs: ['nft', 'mount', 'ip'] }],
    ['FileExisting-ip', { programs: ['nft', 'mount', 'conntrack'] }],
    ['NumCPU', { cpus: 1 }],
    ['Mem', { memory: 2 ** 30 }],
    ['FileAvailable--etc-kubernetes-manifests-kube-apiserver.yaml', { files: { '/etc/kubernetes/manifests/kube-apiserver.yaml': 'x' } }],
    ['FileAvailable--etc-kubernetes-kubelet.conf', { files: { '/etc/kubernetes/kubelet.conf': 'x' } }],
    ['DirAvailable--var-lib-etcd', { files: { '/var/lib/etcd/member': 'x' } }],
    ['FileExisting-mount', { programs: ['nft', 'conntrack', 'ip'] }],
    ['FileContent--proc-sys-net-ipv6-conf-default-forwarding', { ranges: '10.96.0.0/12,fd00::/108' }],
    ['FileAvailable--etc-kubernetes-pki-ca.crt', { files: { '/etc/kubernetes/pki/ca.crt': 'x' } }],
    ['ExternalEtcdClientCertificates', { config: external }],
    ['ExternalEtcdVersion', { config: external, files: etcdFiles, etcdProblems: ['https://a:2379: no connection within 5000 ms'] }],
  ])('%s fails with its ID and a fix', async (id, fake) => {
    const error = await runChecks(all, context(fake), []).catch((thrown: unknown) => thrown)
    expect(error).toMatchObject({ code: 'PreflightFailed' })
    expect((error as Error).message).toMatch(new RegExp(`\\[ERROR ${id.replaceAll('.', '\\.')}\\]: .+\\n\\t.+`))
    const { warnings } = await runChecks(all, context(fake), [
      'DiskSpace--etc-kubernetes',
      'DiskSpace--var-lib-kubelet',
      'DiskSpace--var-lib-etcd',
      id,
    ])
    expect(warnings).toContainEqual(expect.stringContaining(`[WARNING ${id}]`))
  })

  it.each<[string, Fake]>([
    ['Hostname', { nameless: true }],
    ['Swap', { files: { '/proc/swaps': 'Filename\n/dev/sda2 partition\n' } }],
    ['CgroupDriver', { files: systemd, runtime: { cgroupDriver: 'cgroupfs' } }],
    ['Firewalld', { services: ['firewalld'] }],
    ['MachineID', { files: { '/etc/machine-id': '' } }],
    ['CNIPlugins', { runtime: { cniDirectories: undefined } }],
    ['CNIPlugins', { runtime: ubuntuRuntime, network: 'unknown' }],
    ['CNIVersion', { cniVersions: 'unknown' }],
    ['SandboxImage', { runtime: { sandboxImage: undefined } }],
    ['SandboxImage', { runtime: { sandboxImage: 'registry.invalid:5000/pause:3.10', hasSandboxImage: false } }],
    ['EtcdDiskSync', { syncMs: 40 }],
    ['EtcdMembers', { config: even, files: etcdFiles }],
    ['FileContent--proc-sys-net-bridge-bridge-nf-call-iptables', { files: { '/proc/sys/net/bridge/bridge-nf-call-iptables': '0\n' } }],
  ])('%s is a warning', async (id, fake) => {
    const { warnings } = await runChecks(all, context(fake), [])
    expect(warnings).toEqual([expect.stringContaining(`[WARNING ${id}]`)])
  })

  it.each<[string, Fake, RegExp]>([
    ['Service-Etcd', { services: ['etcd'] }, /is running.*\n.*systemctl disable --now etcd/],
    ['Service-Etcd', { enabled: ['etcd'] }, /is enabled.*\n.*systemctl disable --now etcd/],
    ['EtcdServicePath', { etcdAt: '/opt/etcd' }, /install \/opt\/etcd\/etcd \/usr\/local\/bin\/etcd/],
    ['CNIPlugins', { runtime: ubuntuRuntime }, /Set bin_dir = "\/usr\/lib\/cni"/],
    ['CNIPlugins', { runtime: { ...ubuntuRuntime, cniKey: 'bin_dirs' } }, /Set bin_dirs = \["\/usr\/lib\/cni"\]/],
    ['CNIVersion', { cniVersions: ['0.3.1', '0.4.0'] }, /version 1\.0 or later .* into \/usr\/lib\/cni/],
    ['FileExisting-nft', { programs: ['conntrack', 'mount', 'ip'], files: { '/etc/os-release': 'ID=fedora' } }, /`dnf install nftables`/],
    ['OOMScore', { fixedOomScore: true }, /restrict_oom_score_adj = true.* && systemctl restart containerd$/],
    ['KubeletDropIn', { files: kubeadmDropIn }, /mv \/usr\/lib\/\S+10-kubeadm\.conf /],
  ])('%s fails on a stock host and names the fix', async (id, fake, fix) => {
    await expect(runChecks(all, context(fake), [])).rejects.toThrow(`[ERROR ${id}]`)
    expect((await runChecks(all, context(fake), [id])).warnings).toEqual([expect.stringMatching(fix)])
  })

  it.each<[string, Fake, RegExp]>([
    [
      'ForwardPolicy',
      { outputs: { 'iptables-nft': drops, nft: nftChain('ip', 'FORWARD') } },
      /Run: iptables-nft -P FORWARD ACCEPT\. .*ip-forward-no-drop/,
    ],
    ['ForwardPolicy', { outputs: { iptables: drops } }, /Run: iptables -P FORWARD ACCEPT/],
    [
      'ForwardPolicy',
      { outputs: { 'iptables-nft': accepts, 'iptables-legacy': drops }, files: { '/proc/net/ip_tables_names': 'nat\nfilter\n' } },
      /Run: iptables-legacy -P FORWARD ACCEPT/,
    ],
    [
      'ForwardPolicy',
      { outputs: { 'ip6tables-nft': drops }, ranges: 'fd00::/108', files: { '/proc/sys/net/ipv6/conf/default/forwarding': '1' } },
      /Run: ip6tables-nft -P FORWARD ACCEPT/,
    ],
    ['UFW', { outputs: { ufw: 'Status: active\n', 'iptables-nft': drops } }, /port 6443,.*ufw route allow from 10\.244\.0\.0\/16/],
    ['NftablesForwardPolicy', { outputs: { nft: nftChain('inet', 'forward') } }, /nft add chain inet filter forward '{ policy accept; }'/],
    ['Firewalld', { services: ['firewalld'] }, /--add-port=8472\/udp .*--zone=trusted --add-source=10\.244\.0\.0\/16/],
    ['CNIPluginDirectory', { network: 'other' }, /cp -u \/usr\/lib\/cni\/\* \/opt\/cni\/bin\/ .*s#\/usr\/lib\/cni#\/opt\/cni\/bin#/],
    ['CNIPluginDirectory', { network: 'other', runtime: { cniDirectories: undefined } }, /cannot check/],
    [
      'CNIConfiguration',
      { files: { '/etc/cni/net.d/10-calico.conflist': '' } },
      /10-calico\.conflist.*instead of the built-in.*--no-pod-network/s,
    ],
    ['CNIConfiguration', { files: { '/etc/cni/net.d/87-podman.conflist': '' } }, /87-podman\.conflist.*take precedence/],
    [
      'CNIConfiguration',
      { network: 'other', runtime: ubuntuRuntime, files: { '/etc/cni/net.d/10-quorate.conflist': '' } },
      /quorate network --cleanup/,
    ],
  ])('%s warns and names the fix', async (id, fake, fix) => {
    const { warnings } = await runChecks(all, context(fake), [])
    expect(warnings).toEqual([expect.stringContaining(`[WARNING ${id}]`)])
    expect(warnings[0]).toMatch(fix)
  })

  it.each<[string, Fake]>([
    ['a ufw that is installed but disabled', { outputs: { ufw: 'Status: inactive\n', 'iptables-nft': accepts }, services: ['ufw'] }],
    ['an IPv6 firewall in an IPv4 cluster', { outputs: { 'ip6tables-nft': drops } }],
    ['a disabled CNI configuration', { files: { '/etc/cni/net.d/10-calico.conflist.disabled': '' } }],
    ["the data of Debian's etcd package", { files: { '/var/lib/etcd/default': '' } }],
    ['an etcd service when etcd is external', { services: ['etcd'], config: external, files: etcdFiles }],
    ['missing plugins when the cluster uses another pod network', { runtime: ubuntuRuntime, network: 'other' }],
    ['an absent sandbox image whose registry resolves', { runtime: { hasSandboxImage: false } }],
    ['the systemd driver', { files: systemd, runtime: { cgroupDriver: 'systemd' } }],
    ['the cgroupfs driver without systemd', { runtime: { cgroupDriver: 'cgroupfs' } }],
    ['a fixed OOM score that containerd respects', { fixedOomScore: true, runtime: { restrictsOomScore: true } }],
    ['a fixed OOM score with another runtime', { fixedOomScore: true, runtime: { restrictsOomScore: undefined } }],
    ['a kubeadm drop-in that a file in /etc hides', { files: { ...kubeadmDropIn, [`/etc/${dropIn}`]: '' } }],
    ['a drop-in that keeps ExecStart', { files: { ...systemd, [`/etc/${dropIn}`]: '[Service]\nEnvironment=A=b\n' } }],
  ])('accepts %s', async (_, fake) => {
    expect(await runChecks(all, context(fake), [])).toEqual({ warnings: [] })
  })

  it('reports all failures together, and "all" turns them into warnings', async () => {
    const bad = context({ root: false, cpus: 1, busy: [6443, 10_250] })
    const error = await runChecks(all, bad, []).catch((thrown: unknown) => thrown)
    for (const id of ['IsPrivilegedUser', 'NumCPU', 'Port-6443', 'Port-10250']) expect((error as Error).message).toContain(`[ERROR ${id}]`)
    expect((await runChecks(all, bad, ['all'])).warnings).toHaveLength(4)
  })
})

it.each<[RegExp, Fake]>([
  [/CNIPlugins.*--cni-bin-dir=\/opt\/cni\/bin,\/usr\/lib\/cni/s, { runtime: ubuntuRuntime }],
  [/CNIPluginDirectory.*--cni-bin-dir=\/usr\/lib\/cni,\/opt\/cni\/bin/s, { network: 'other' }],
  [/CgroupDriver.*native\.cgroupdriver=systemd/s, { files: systemd, runtime: { cgroupDriver: 'cgroupfs' } }],
  [/SandboxImage.*docker load -i FILE/s, { runtime: { hasSandboxImage: false, sandboxImage: 'localhost/pause:1' } }],
  [/OOMScore.*Docker Engine cannot start pods/s, { fixedOomScore: true }],
  [/FileExisting-socat.*port-forward/s, { outputs: {} }],
])('gives a host with Docker Engine its own advice: %s', async (advice, fake) => {
  const host = context({ outputs: { socat: '' }, ...fake, runtime: { name: 'docker', restrictsOomScore: undefined, ...fake.runtime } })
  expect((await runChecks(all, host, ['all'])).warnings).toEqual([expect.stringMatching(advice)])
})

it.each([
  ['unix:///var/run/cri-dockerd.sock', 'systemctl start docker cri-docker'],
  ['unix:///var/run/docker.sock', 'Install cri-dockerd'],
])('names the next step if no runtime responds at %s', async (criSocket, advice) => {
  const host = context({ runtimeError: 'no response' })
  await expect(runChecks(all, { ...host, node: { ...host.node, criSocket } }, [])).rejects.toThrow(advice)
})
