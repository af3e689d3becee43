/** Tests init, join and reset with three control plane nodes and a worker behind a load balancer, including the loss of a node. */
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { packageDir } from '../support/hosts/control-plane.js'
import { measured } from '../support/hosts/figures.js'
import type { Host } from '../support/hosts/host.js'
import { type Fabric, missingForHosts, openFabric } from '../support/hosts/hosts.js'
import { busyboxImage } from '../support/hosts/images.js'
import { asInstalled, difference, traces } from '../support/hosts/traces.js'

const missing = missingForHosts('etcd', 'nft', 'kubectl')
/** The load balancer runs outside the hosts, at the fabric's address. */
const endpoint = '10.89.0.1:6443'

describe.skipIf(missing !== undefined)(`quorate init, join and reset on hosts of their own${missing ? ` (${missing})` : ''}`, () => {
  let fabric: Fabric
  let first: Host
  let second: Host
  let third: Host
  let worker: Host
  let joinControlPlane: string[] = []
  let joinWorker: string[] = []
  let balancer: { kill(signal?: NodeJS.Signals): unknown } | undefined

  beforeAll(async () => {
    fabric = await openFabric({ binds: [packageDir] })
    ;[first, second, third, worker] = (await Promise.all(['cp-1', 'cp-2', 'cp-3', 'worker-1'].map((name) => fabric.addHost(name)))) as [
      Host,
      Host,
      Host,
      Host,
    ]
  }, 60_000)
  afterAll(async () => {
    balancer?.kill('SIGTERM')
    await fabric?.close()
  })

  const command = [process.execPath, `${packageDir}/bin/quorate.js`]
  const quorate = (host: Host, ...args: string[]) => host.exec([...command, ...args], { timeoutMs: 120_000 })
  const kubectl = (host: Host, ...args: string[]) =>
    host.must(['kubectl', '--kubeconfig=/etc/kubernetes/admin.conf', ...args], { timeoutMs: 150_000 })
  const logOf = async (host: Host) => (await host.exec(['tail', '-n', '40', '/var/log/kubelet.log'])).stdout
  const flags = () => [
    '--pod-network-cidr=10.244.0.0/16',
    '--node-name=cp-1',
    `--apiserver-advertise-address=${first.ip}`,
    `--control-plane-endpoint=${endpoint}`,
  ]
  const done = async (host: Host, ...args: string[]) => {
    const { code, stdout, stderr } = await quorate(host, ...args)
    expect(code, `${stdout}\n${stderr}\n${code === 0 ? '' : await logOf(host)}`).toBe(0)
    return stdout
  }

  const expectNothingLeft = async (host: Host) => {
    for (const path of ['/etc/kubernetes/pki/ca.crt', '/etc/kubernetes/admin.conf', '/var/lib/kubelet/config.yaml', '/var/lib/etcd/member'])
      expect((await host.exec(['ls', path])).code, path).not.toBe(0)
    expect((await host.exec(['nft', 'list', 'tables'])).stdout).not.toMatch(/kube-proxy|quorate/)
    expect((await host.exec(['ip', '-o', 'link'])).stdout).not.toMatch(/cni0|vxlan|veth\w+@/)
    expect((await host.exec(['ctr', '-n', 'k8s.io', 'containers', 'list', '-q'])).stdout.trim()).toBe('')
    // pgrep exits with 1 if it finds nothing.
    for (const pattern of ['quorate.js', '^etcd'])
      expect(await host.exec(['pgrep', '-f', pattern]), pattern).toMatchObject({ code: 1, stdout: '' })
  }

  it('reports a preflight error with its fix, and leaves the host unchanged', { timeout: 60_000 }, async () => {
    const { code, stderr } = await quorate(first, 'init', ...flags())
    expect(code).toBe(1)
    expect(stderr).toContain('[ERROR FileContent--proc-sys-net-ipv4-ip_forward]')
    expect(stderr).toContain('sysctl -w net.ipv4.ip_forward=1')
    expect((await first.exec(['ls', '/etc/kubernetes/pki'])).code).not.toBe(0)
  })

  it('creates a control plane with one command', { timeout: 180_000 }, async () => {
    for (const host of [first, second, third, worker]) await host.must(['sysctl', '-w', 'net.ipv4.ip_forward=1'])
    await done(first, 'init', 'phase', 'certs', 'ca')
    const backends = [first, second, third].map((host) => `${host.name}=${host.ip}:6443`).join(',')
    balancer = fabric.spawn([
      ...command,
      'lb',
      `--listen=${endpoint}`,
      `--backends=${backends}`,
      `--ca-file=${first.path('/etc/kubernetes/pki/ca.crt')}`,
    ])
    const printed = await measured('init until the node is Ready and DNS runs', first, async () => {
      const initOutput = await measured('init', first, () => done(first, 'init', '--upload-certs', ...flags()))
      await kubectl(first, 'wait', '--for=condition=Ready', 'node/cp-1', '--timeout=90s')
      await kubectl(first, 'rollout', 'status', '-n', 'kube-system', 'deployment/coredns', '--timeout=90s')
      return initOutput
    })
    const commands = [...printed.matchAll(/quorate (join .+)/g)].map(([, text = '']) => text.split(' '))
    joinControlPlane = commands.find((words) => words.includes('--control-plane')) ?? []
    joinWorker = commands.find((words) => !words.includes('--control-plane')) ?? []
    await kubectl(first, 'wait', '--for=condition=Ready', '-n', 'kube-system', 'pod', '-l', 'tier=control-plane', '--timeout=60s')
    const pods = await kubectl(first, 'get', 'pods', '-n', 'kube-system', '-o', 'name')
    for (const name of ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler']) expect(pods).toContain(`pod/${name}-cp-1`)
    expect(await kubectl(first, 'get', 'node', 'cp-1', '-o', 'jsonpath={.spec.taints[*].key}')).toContain(
      'node-role.kubernetes.io/control-plane',
    )
  })

  it('joins a worker with the command that init printed', { timeout: 120_000 }, async () => {
    await measured('join of a worker until it is Ready', worker, async () => {
      await measured('join of a worker', worker, () => done(worker, ...joinWorker, '--node-name=worker-1'))
      await kubectl(first, 'wait', '--for=condition=Ready', 'node/worker-1', '--timeout=60s')
    })
    const requests = await kubectl(
      first,
      'get',
      'csr',
      '-o',
      'jsonpath={range .items[*]}{.spec.username} {.status.conditions[*].type}{"\\n"}{end}',
    )
    expect(requests).toMatch(/system:bootstrap:\w{6} Approved/)
    expect((await worker.exec(['ls', '/etc/kubernetes/bootstrap-kubelet.conf'])).code).not.toBe(0)
  })

  const untilDnsIsSpread = async (host: Host) => {
    const path = 'jsonpath={.items[*].endpoints[?(@.conditions.ready==true)].nodeName}'
    const serving = () =>
      kubectl(host, 'get', 'endpointslices', '-n', 'kube-system', '-l', 'kubernetes.io/service-name=kube-dns', '-o', path)
    await vi.waitFor(async () => expect(new Set((await serving()).split(' ')).size).toBe(2), { timeout: 90_000, interval: 500 })
  }

  it('moves a CoreDNS replica to the worker', { timeout: 120_000 }, () => untilDnsIsSpread(first))

  it('runs DNS, Services and the pod network: a pod finds the API by name', { timeout: 180_000 }, async () => {
    for (const workload of ['daemonset/kube-proxy', 'daemonset/quorate-network', 'deployment/coredns'])
      await kubectl(first, 'rollout', 'status', '-n', 'kube-system', workload, '--timeout=120s')
    await kubectl(first, 'wait', '--for=condition=Ready', 'nodes', '--all', '--timeout=60s')
    await worker.importImages(busyboxImage('docker.io/library/busybox:1.36'))
    await kubectl(first, 'run', 'asks', '--image=busybox:1.36', '--restart=Never', '--', 'nslookup', 'kubernetes.default.svc.cluster.local')
    await kubectl(first, 'wait', '--for=jsonpath={.status.phase}=Succeeded', 'pod/asks', '--timeout=60s')
    expect(await kubectl(first, 'logs', 'asks')).toContain('10.96.0.1')
    expect(await kubectl(first, 'get', 'pod', 'asks', '-o', 'jsonpath={.spec.nodeName}')).toBe('worker-1')
    // Pods on cp-1 are reached through the overlay, although both hosts are on one link.
    expect(await worker.must(['ip', 'route'])).toContain('10.244.0.0/24 via 10.244.0.0 dev quorate.1')
  })

  const members = (host: Host) => {
    const pki = '/etc/kubernetes/pki/etcd'
    const access = [`--cacert=${pki}/ca.crt`, `--cert=${pki}/healthcheck-client.crt`, `--key=${pki}/healthcheck-client.key`]
    return host.must(['env', 'ETCDCTL_API=3', 'etcdctl', `--endpoints=https://${host.ip}:2379`, ...access, 'member', 'list'])
  }
  const joins = (host: Host) =>
    measured('join of a control plane', host, () =>
      done(host, ...joinControlPlane, `--node-name=${host.name}`, `--apiserver-advertise-address=${host.ip}`),
    )

  it('joins more control plane nodes, each with a voting etcd member', { timeout: 240_000 }, async () => {
    expect(await joins(second)).toContain('etcd has 2 members, an even number: its failure tolerance is 0, the same as with 1')
    await joins(third)
    const all = await members(third)
    for (const host of [first, second, third]) expect(all).toMatch(new RegExp(`started, ${host.name}, .*, false`))
    const nodes = await kubectl(second, 'get', 'nodes', '-l', 'node-role.kubernetes.io/control-plane', '-o', 'name')
    expect(nodes.trim().split('\n')).toEqual(['node/cp-1', 'node/cp-2', 'node/cp-3'])
  })

  it('has CoreDNS on two nodes after control plane nodes have joined', { timeout: 120_000 }, () => untilDnsIsSpread(second))

  it('resets a control plane node, removes its etcd member and joins it again', { timeout: 240_000 }, async () => {
    await done(third, 'reset', '--force')
    await expectNothingLeft(third)
    expect((await third.exec(['find', '/etc/kubernetes', '/var/lib/etcd', '-type', 'f'])).stdout).toBe('')
    expect(await members(second)).not.toContain('cp-3')
    await kubectl(second, 'delete', 'node', 'cp-3')
    await joins(third)
    expect(await members(second)).toMatch(/started, cp-3, .*, false/)
  })

  it('rejects an invalid join with its cause, and leaves the host unchanged', { timeout: 180_000 }, async () => {
    const spare = await fabric.addHost('spare')
    await spare.must(['sysctl', '-w', 'net.ipv4.ip_forward=1'])
    await asInstalled(spare)
    const before = await traces(spare)
    const refused = async (words: readonly string[], cause: string, remedy: string, env = {}) => {
      const { code, stderr } = await spare.exec([...command, ...words], { timeoutMs: 60_000, env })
      expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining(cause) })
      expect(stderr.slice(stderr.indexOf(cause))).toContain(remedy)
      expect(difference(before, await traces(spare)), cause).toEqual([])
    }
    /** Returns the command with another value for one flag. */
    const but = (words: readonly string[], flag: string, value: string) => words.map((word, at) => (words[at - 1] === flag ? value : word))
    const [, , , token = ''] = joinWorker
    const printAgain = 'quorate token create --print-join-command'
    await refused(
      but(joinWorker, '--discovery-token-ca-cert-hash', `sha256:${'0'.repeat(64)}`),
      'does not match any --discovery-token-ca-cert-hash',
      printAgain,
    )
    await refused(but(joinWorker, '--token', `${token.slice(0, 7)}${'f'.repeat(16)}`), 'the token secret is wrong', printAgain)
    await refused([...joinWorker, '--node-name=cp-1'], 'a node with name "cp-1" and status "Ready" already exists', '--node-name')
    const late = { NODE_OPTIONS: `--require="${packageDir}/test/support/hosts/late-clock.cjs"` }
    await refused(joinWorker, 'the clock of this host is 10 minutes behind', 'timedatectl set-ntp true', late)
    await refused(but(joinControlPlane, '--certificate-key', '0'.repeat(64)), 'cannot decrypt the certificates', 'upload-certs')
    await refused(
      [...joinWorker, '--control-plane'],
      'shared certificates and keys are missing',
      'quorate init phase upload-certs --upload-certs',
    )
    // The uploaded certificates are deleted when the token that owns them expires.
    const owner = 'jsonpath={.metadata.ownerReferences[0].name}'
    const proxy = await kubectl(second, 'get', 'secret', '-n', 'kube-system', 'kubeadm-certs', '-o', owner)
    const past = JSON.stringify({ stringData: { expiration: '2020-01-01T00:00:00Z' } })
    await kubectl(second, 'patch', 'secret', '-n', 'kube-system', proxy, '-p', past)
    await kubectl(second, 'wait', '--for=delete', '-n', 'kube-system', 'secret/kubeadm-certs', '--timeout=60s')
    await refused(joinControlPlane, 'it may have expired', 'quorate init phase upload-certs --upload-certs')

    // The disk fills up after the preflight checks. The reset that the error suggests must undo the partial join.
    await spare.must(['mount', '-t', 'tmpfs', '-o', 'size=4k', 'tmpfs', '/var/lib/kubelet'])
    const halfway = await quorate(spare, ...joinWorker, '--ignore-preflight-errors=DiskSpace--var-lib-kubelet')
    expect(halfway.stderr).toMatch(
      /\/var\/lib\/kubelet\/\S+ cannot be written: ENOSPC.*\n.*df -h \/var\/lib\/kubelet.*\n.*quorate reset --force/,
    )
    await done(spare, 'reset', '--force')
    await spare.must(['umount', '/var/lib/kubelet'])
    expect(difference(before, await traces(spare))).toEqual([])
  })

  it('keeps acknowledged writes and accepts new ones after a control plane node fails', { timeout: 120_000 }, async () => {
    await kubectl(second, 'create', 'configmap', 'before', '--from-literal=a=b')
    await first.powerCut()
    const startedAtMs = Date.now()
    for (;;) {
      const { code, stderr } = await second.exec([
        'kubectl',
        '--kubeconfig=/etc/kubernetes/admin.conf',
        '--request-timeout=5s',
        'create',
        'configmap',
        'after',
      ])
      if (code === 0 || stderr.includes('already exists')) break
      expect(Date.now() - startedAtMs, stderr).toBeLessThan(60_000)
      await sleep(200)
    }
    expect(await kubectl(second, 'get', 'configmap', 'before', '-o', 'jsonpath={.data.a}')).toBe('b')
  })

  it('removes files, rules and processes on reset, which is safe to repeat', { timeout: 180_000 }, async () => {
    const refused = await quorate(worker, 'reset')
    expect(refused.stderr).toContain('nothing was changed')
    for (let times = 0; times < 2; times++) await done(worker, 'reset', '--force')
    await expectNothingLeft(worker)
  })
})
