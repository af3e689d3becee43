// Installs the executables that the system tests need, or lists them if it cannot. It never fails, because a test that lacks one is
// skipped. With the name of a long suite as its argument, it installs the executables of that suite instead.
import { spawnSync } from 'node:child_process'
import { accessSync, constants, existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'

/** Each executable, its Debian package and the tests that need it. */
const system = [
  { program: 'etcd', package: 'etcd-server', for: 'clusters with real etcd (--etcd stacked, external)' },
  { program: 'etcdctl', package: 'etcd-client', for: 'etcdctl on real and embedded stores' },
  ...[
    ['containerd', 'containerd'],
    ['runc', 'runc'],
    ['host-local', 'containernetworking-plugins'],
    ['nft', 'nftables'],
    ['ip', 'iproute2'],
    ['busybox', 'busybox-static'],
    ['conntrack', 'conntrack'],
    ['dig', 'dnsutils'],
  ].map(([program, name]) => ({ program, package: name, for: 'real nodes (containers, pod network, Services)' })),
  ...['haproxy', 'keepalived'].map((name) => ({ program: name, package: name, for: 'generated load balancer configuration' })),
  ...[
    ['curl', 'curl'],
    ['nc.openbsd', 'netcat-openbsd'],
    ['wget', 'wget'],
  ].map(([program, name]) => ({ program, package: name, for: "Kubernetes' conformance suite (make conformance)" })),
  { program: 'docker-registry', package: 'docker-registry', for: 'up --runtime cri, which pulls from a registry' },
  { program: 'sshd', package: 'openssh-server', for: 'installing over SSH' },
  ...[
    ['sudo', 'sudo'],
    ['vim', 'vim'],
    ['netstat', 'net-tools'],
    ['/usr/share/bash-completion/bash_completion', 'bash-completion'],
  ].map(([program, name]) => ({ program, package: name, for: 'the tools of a lab' })),
  { program: 'chromium', package: 'chromium', for: 'the dashboard' },
  { program: 'ruby', package: 'ruby', for: 'the Vagrantfile' },
  ...[
    ['newuidmap', 'uidmap'],
    ['slirp4netns', 'slirp4netns'],
  ].map(([program, name]) => ({ program, package: name, for: 'containers without root (up --runtime cri)' })),
  { program: 'kubectl', package: undefined, for: 'kubectl commands' },
  { program: 'go', package: undefined, for: 'client-go programs' },
]

const vm = [
  ['qemu-system-x86_64', 'qemu-system-x86'],
  ['qemu-img', 'qemu-utils'],
  ['mkfs.ext4', 'e2fsprogs'],
  ['ssh', 'openssh-client'],
  ['busybox', 'busybox-static'],
].map(([program, name]) => ({ program, package: name, for: 'virtual machines' }))

const mutants = [
  ['nginx', 'nginx'],
  ['redis-server', 'redis-server'],
  ['redis-cli', 'redis-tools'],
  ['memcached', 'memcached'],
  ['php', 'php-cli'],
].map(([program, name]) => ({ program, package: name, for: 'generated faults' }))

const upstream = [
  ['dnsmasq', 'dnsmasq-base'],
  ['socat', 'socat'],
  ['mkfs.ext4', 'e2fsprogs'],
].map(([program, name]) => ({ program, package: name, for: "Kubernetes' end-to-end suite" }))

const wanted = { system, vm, mutants, upstream }[process.argv[2] ?? 'system']

const onPath = (program) =>
  [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin', '/sbin', '/usr/lib/cni', '/opt/cni/bin'].some((dir) => {
    try {
      accessSync(join(dir, program), constants.X_OK)
      return true
    } catch {
      return false
    }
  })

const isMissing = ({ program }) => !(program.startsWith('/') ? existsSync(program) : onPath(program))

let missing = wanted.filter(isMissing)
const installable = missing.filter((item) => item.package)
const mayInstall = process.getuid?.() === 0 && existsSync('/usr/bin/apt-get')
if (installable.length > 0 && mayInstall) {
  const names = installable.map((item) => item.package)
  console.log(`system packages: installing ${names.join(' ')}`)
  const run = (args) =>
    spawnSync('apt-get', args, {
      stdio: ['ignore', 'ignore', 'inherit'],
      env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
      timeout: 300_000,
    })
  // A package's own service must not start here: tests start their own members.
  const policy = '/usr/sbin/policy-rc.d'
  const { chmodSync, rmSync, writeFileSync } = await import('node:fs')
  const guard = !existsSync(policy)
  if (guard) {
    writeFileSync(policy, '#!/bin/sh\nexit 101\n')
    chmodSync(policy, 0o755)
  }
  try {
    run(['update', '-qq'])
    run(['install', '-y', '-qq', '--no-install-recommends', ...names])
  } finally {
    if (guard) rmSync(policy, { force: true })
  }
  missing = wanted.filter(isMissing)
}
for (const item of missing) {
  const how = item.package ? `install the package ${item.package}` : `install ${item.program} and put it on the PATH`
  console.log(`system packages: ${item.program} is missing; tests of ${item.for} will be skipped. To run them, ${how}.`)
}
