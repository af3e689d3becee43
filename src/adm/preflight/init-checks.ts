/** The preflight checks of `init` and `join`, with kubeadm's IDs. */
import { type IpFamily, parseCidr, parseIp } from '../../api/ip.js'
import { memoryControllerRemedy, missingControllers } from '../../base/cgroup-controllers.js'
import type { ClusterConfiguration } from '../config/types.js'
import { clusterDataIn } from '../etcd/data-directory.js'
import { socketPath } from '../machine/cri-socket.js'
import { manifestPath } from '../manifests/manifests.js'
import { type Check, fail, type Finding, kubeadmContinues, warn } from './check.js'
import type { PreflightContext } from './context.js'
import { etcdHostChecks } from './etcd-checks.js'
import { firewallChecks } from './firewall-checks.js'
import { kubeletDropInCheck } from './kubelet-drop-in.js'
import { cniConfigurationCheck, cniDirectoryCheck } from './other-network-checks.js'
import {
  cgroupDriverCheck,
  cniPluginsCheck,
  cniVersionCheck,
  hostInstallHint,
  missingRuntimeAdvice,
  oomScoreCheck,
  sandboxImageCheck,
  socatCheck,
} from './runtime-checks.js'

export interface ControlPlanePreflight extends PreflightContext {
  readonly cluster: ClusterConfiguration
  readonly bindPort: number
}

/** Returns the IP families of addresses and of CIDR lists such as "10.96.0.0/12,fd00::/108". DNS names are ignored. */
export function familiesOf(texts: readonly (string | undefined)[]): ReadonlySet<IpFamily> {
  const parts = texts.flatMap((text) => text?.split(',') ?? [])
  return new Set(parts.flatMap((part) => (parseCidr(part.trim()) ?? parseIp(part.trim()))?.family ?? []))
}

const kubeletPort = 10_250
export const cpuCountMin = 2
const configBytesMin = 100 * 2 ** 20
/** Enough space for two of etcd's WAL files, a new database and a snapshot of it. */
const etcdBytesMin = 512 * 2 ** 20
export const memoryBytesMin = 1700 * 2 ** 20
/** etcd's own advice: the 99th percentile of a write to disk stays below 10 ms. */
const syncMsMax = 10

export const privilegedCheck: Check<Pick<PreflightContext, 'machine'>> = {
  id: 'IsPrivilegedUser',
  run: ({ machine }) =>
    machine.isRoot() ? undefined : fail('user is not running as root', 'Run the command as root, for example with sudo.'),
}

/** The checks for every node. */
export const nodeChecks: readonly Check<PreflightContext>[] = [
  privilegedCheck,
  {
    id: 'Hostname',
    run: async ({ machine, node: { name } }) =>
      (await machine.isNameKnown(name))
        ? undefined
        : warn(
            `cannot resolve the hostname "${name}"`,
            `Add it to DNS, or run this command on every node: echo "ADDRESS ${name}" >> /etc/hosts`,
            kubeadmContinues,
          ),
  },
  port(kubeletPort),
  {
    id: 'Swap',
    run: ({ machine }) =>
      (machine.files.read('/proc/swaps') ?? '').trim().split('\n').length > 1
        ? warn(
            'swap is enabled, and swap is supported for cgroup v2 only',
            'On cgroup v2, containers use no swap unless memorySwap.swapBehavior is LimitedSwap. On cgroup v1, or with failSwapOn: true, disable swap: swapoff -a',
            kubeadmContinues,
          )
        : undefined,
  },
  {
    id: 'CRI',
    async run({ machine, node }) {
      const problem = await machine.runtimeError(socketPath(node.criSocket))
      if (problem === undefined) return undefined
      return fail(`container runtime is not running: ${problem}`, missingRuntimeAdvice(machine, node.criSocket))
    },
  },
  sandboxImageCheck,
  oomScoreCheck,
  cgroupDriverCheck,
  socatCheck,
  kubeletDropInCheck,
  forwarding('IPv4', 'net/ipv4/ip_forward'),
  forwarding('IPv6', 'net/ipv6/conf/default/forwarding'),
  {
    id: 'FileContent--proc-sys-net-bridge-bridge-nf-call-iptables',
    run: ({ machine }) =>
      machine.files.read('/proc/sys/net/bridge/bridge-nf-call-iptables')?.trim() === '0'
        ? warn(
            'bridged traffic bypasses the rules for Services and NetworkPolicies',
            'The built-in pod network fixes this automatically. For another network plugin, run: sysctl -w net.bridge.bridge-nf-call-iptables=1',
            kubeadmContinues,
          )
        : undefined,
  },
  {
    id: 'SystemVerification',
    run({ machine }) {
      const missing = missingControllers(machine.files)
      return missing.length > 0
        ? fail(
            `required cgroup controllers are missing: ${missing.join(', ')}`,
            missing.includes('memory') ? memoryControllerRemedy : 'Enable them on the kernel command line and reboot.',
          )
        : undefined
    },
  },
  disk('/etc/kubernetes', () => '/etc/kubernetes', configBytesMin),
  disk('/var/lib/kubelet', () => '/var/lib/kubelet', configBytesMin),
  // Unlike Kubernetes, Quorate runs conntrack to delete stale UDP flows, and ip to set routes and addresses.
  ...['nft', 'mount', 'conntrack', 'ip'].map(program),
  {
    id: 'MachineID',
    run: ({ machine }) =>
      (machine.files.read('/etc/machine-id') ?? '').trim() === ''
        ? warn(
            '/etc/machine-id is empty, so cloned hosts cannot be distinguished',
            'Generate a machine ID: systemd-machine-id-setup',
            kubeadmContinues,
          )
        : undefined,
  },
]

/** The checks that depend on the cluster's pod network. `join` runs them after it has found the cluster. */
export const networkChecks: readonly Check<PreflightContext>[] = [
  cniPluginsCheck,
  cniVersionCheck,
  cniDirectoryCheck,
  cniConfigurationCheck,
  ...firewallChecks,
]

function program(name: string): Check<PreflightContext> {
  return {
    id: `FileExisting-${name}`,
    run: ({ machine }) =>
      machine.hasProgram(name) ? undefined : fail(`${name} not found in system path`, `Install ${name}${hostInstallHint(machine, name)}.`),
  }
}

/** The checks for a control plane node. */
export const controlPlaneChecks: readonly Check<ControlPlanePreflight>[] = [
  {
    id: 'NumCPU',
    run: ({ machine }) =>
      machine.cpuCount() >= cpuCountMin
        ? undefined
        : fail(`the number of available CPUs ${machine.cpuCount()} is less than the required ${cpuCountMin}`, 'Add CPUs to this host.'),
  },
  {
    id: 'Mem',
    run: ({ machine }) =>
      machine.memoryBytes() >= memoryBytesMin
        ? undefined
        : fail(
            `the system RAM (${Math.floor(machine.memoryBytes() / 2 ** 20)} MB) is less than the minimum ${memoryBytesMin / 2 ** 20} MB`,
            'Add memory to this host.',
          ),
  },
  { id: ({ bindPort }) => `Port-${bindPort}`, firstRunOnly: true, run: (context) => portFinding(context, context.bindPort) },
  ...[10_257, 10_259].map((number): Check<ControlPlanePreflight> => port(number)),
  ...['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'etcd'].map(
    (name): Check<ControlPlanePreflight> => ({
      id: `FileAvailable--etc-kubernetes-manifests-${name}.yaml`,
      firstRunOnly: true,
      run: ({ machine }) => {
        const path = manifestPath(name)
        return machine.files.exists(path)
          ? fail(`${path} already exists`, 'This host is already a control plane node. To start over, run "quorate reset".')
          : undefined
      },
    }),
  ),
  ...etcdHostChecks.map(
    ({ id, run }): Check<ControlPlanePreflight> => ({ id, run: (context) => (context.cluster.etcd.local ? run(context) : undefined) }),
  ),
  ...[2379, 2380].map(
    (number): Check<ControlPlanePreflight> => ({
      id: `Port-${number}`,
      firstRunOnly: true,
      run: (context) => (context.cluster.etcd.local ? portFinding(context, number) : undefined),
    }),
  ),
  {
    id: ({ cluster }) => `DirAvailable-${(cluster.etcd.local?.dataDir ?? '').replaceAll('/', '-')}`,
    firstRunOnly: true,
    run({ cluster, machine }) {
      const dir = cluster.etcd.local?.dataDir
      if (dir === undefined || clusterDataIn(machine.files, dir).length === 0) return undefined
      return fail(
        `${dir} is not empty`,
        'The directory contains data from another cluster. Move the data elsewhere, or run "quorate reset" to set it aside.',
      )
    },
  },
  {
    id: 'ExternalEtcdClientCertificates',
    run({ cluster, machine }) {
      const { caFile = '', certFile = '', keyFile = '' } = cluster.etcd.external ?? {}
      const missing = [caFile, certFile, keyFile].filter((file) => file !== '' && !machine.files.exists(file))
      return missing.length > 0
        ? fail(`cannot find ${missing.join(', ')}`, 'Copy the etcd CA certificate, client certificate and key to this host.')
        : undefined
    },
  },
  disk('/var/lib/etcd', ({ cluster }: ControlPlanePreflight) => cluster.etcd.local?.dataDir, etcdBytesMin),
  {
    id: 'EtcdMembers',
    run({ cluster }) {
      const count = cluster.etcd.external?.endpoints.length ?? 1
      return count % 2 === 0
        ? warn(evenMembersText(count), 'Add or remove a member so that etcd has an odd number of members.', kubeadmContinues)
        : undefined
    },
  },
  {
    id: 'EtcdDiskSync',
    run({ cluster, machine }) {
      const dir = cluster.etcd.local?.dataDir
      const ms = dir === undefined ? undefined : machine.syncMs(dir)
      if (ms === undefined || ms <= syncMsMax) return undefined
      return warn(
        `syncing a write to ${dir ?? ''} takes ${ms.toFixed(0)} ms, but etcd needs less than ${syncMsMax} ms`,
        'Set etcd.local.dataDir to a directory on a faster disk.',
        kubeadmContinues,
      )
    },
  },
]

/** An even number of members tolerates no more failures than the next smaller number, and has one more member that can fail. */
export function evenMembersText(count: number): string {
  return `etcd has ${count} members, an even number: its failure tolerance is ${count / 2 - 1}, the same as with ${count - 1}`
}

/** The checks for a joining node. */
export const joinChecks: readonly Check<PreflightContext>[] = ['kubelet.conf', 'bootstrap-kubelet.conf'].map((name) =>
  available(() => `/etc/kubernetes/${name}`),
)

/** The checks for a joining worker. A control plane node is allowed to have the CA certificate already. */
export const workerChecks: readonly Check<PreflightContext & { readonly caCertPath: string }>[] = [
  available(({ caCertPath }) => caCertPath),
]

function available<C extends PreflightContext>(pathOf: (context: C) => string): Check<C> {
  return {
    id: (context) => `FileAvailable-${pathOf(context).replaceAll('/', '-')}`,
    firstRunOnly: true,
    run: (context) =>
      context.machine.files.exists(pathOf(context))
        ? fail(`${pathOf(context)} already exists`, 'This host is already a cluster node. To start over, run "quorate reset".')
        : undefined,
  }
}

function port(number: number): Check<PreflightContext> {
  return { id: `Port-${number}`, firstRunOnly: true, run: (context) => portFinding(context, number) }
}

function disk<C extends PreflightContext>(usual: string, directoryOf: (context: C) => string | undefined, bytesMin: number): Check<C> {
  return {
    id: `DiskSpace-${usual.replaceAll('/', '-')}`,
    run(context) {
      const directory = directoryOf(context)
      const freeBytes = directory === undefined ? bytesMin : context.machine.freeBytes(directory)
      if (freeBytes >= bytesMin) return undefined
      const [free, needed] = [freeBytes, bytesMin].map((bytes) => Math.floor(bytes / 2 ** 20))
      return fail(
        `the disk that holds ${directory ?? ''} has ${free} MiB free, but at least ${needed} MiB is required`,
        'Free up disk space. To see what uses it, run: df -h; du -xh / | sort -h | tail',
      )
    },
  }
}

async function portFinding({ machine }: PreflightContext, number: number): Promise<Finding | undefined> {
  return (await machine.isPortFree(number))
    ? undefined
    : fail(`port ${number} is in use`, `Find the process that uses it: ss -ltnp 'sport = :${number}'`)
}

/** Checks IP forwarding if the cluster uses this family, because the node routes the traffic of its pods. */
function forwarding(family: IpFamily, setting: string): Check<PreflightContext> {
  const path = `/proc/sys/${setting}`
  return {
    id: `FileContent-${path.replaceAll('/', '-')}`,
    run({ machine, families }) {
      const isAsked = families?.size ? families.has(family) : family === 'IPv4'
      if (!isAsked || (machine.files.read(path) ?? '').trim() === '1') return undefined
      return fail(`${path} contents are not set to 1`, `Enable IP forwarding: sysctl -w ${setting.replaceAll('/', '.')}=1`)
    },
  }
}
