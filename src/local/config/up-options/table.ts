/**
 * The table of the options of `quorate up`. Their help, their conflicts, their way to the providers and the messages about an existing
 * cluster derive from it. It has no defaults, because those depend on the existing cluster, the kind configuration and the provider.
 */
import { type ClusterIpFamily, clusterIpFamilies } from '../../../api/ip-families.js'
import { type Runtime, runtimes } from '../../capabilities.js'
import { type StoreKind, storeKinds } from '../../home/cluster-state.js'
import type { DistributionFlags } from '../../upstream/choice.js'
import type { RegistryMirror } from '../layout/settings.js'
import { type DriverKind, driverKinds } from '../options.js'
import { groups, type UpOption } from './option.js'

/** The parsed values of the options, under Commander's names for them. A flag such as --no-init gives `init` the value false. */
export interface OptionValues extends DistributionFlags {
  readonly driver?: DriverKind
  readonly from?: readonly string[]
  readonly restore?: string
  readonly trust?: true
  readonly bestEffort?: true
  readonly controlPlanes?: number
  readonly workers?: number
  readonly zones?: string[]
  readonly etcd?: StoreKind
  readonly config?: string
  readonly runtime?: Runtime
  readonly permissive?: true
  readonly allowLocalPorts?: readonly number[]
  readonly registry?: string
  readonly registryMirror?: RegistryMirror[]
  readonly ipFamily?: ClusterIpFamily
  readonly apiPort?: number
  readonly kubeconfig?: string
  readonly faults?: true
  readonly nodeImage?: string
  readonly subnet?: string
  readonly allowKernelModules?: true
  readonly controlPlane?: 'pods' | 'services' | 'compact'
  readonly init?: boolean
  readonly podNetwork?: boolean
  readonly offline?: boolean
  readonly hostRoot?: string
}

export type OptionName = keyof OptionValues

/** The help lists the options in this order. */
export const upOptions: { readonly [Name in OptionName & string]: UpOption<NonNullable<OptionValues[Name]>> } = {
  driver: {
    flag: '--driver',
    value: { name: 'driver', choices: driverKinds },
    help: [
      groups.kind,
      'Create a lab, whose nodes are hosts with systemd and containerd. They are containers of Docker or Podman, ' +
        'or namespaces of this machine, which need Linux and root (default: $QUORATE_DRIVER)',
    ],
    needs: ['ownWorkloads'],
  },
  from: {
    flag: '--from',
    value: { name: 'source', parser: 'list' },
    help: [
      groups.kind,
      'Create a simulated copy of a file, directory, archive or - for standard input (can be repeated), or else of a kubeconfig context',
    ],
  },
  restore: {
    flag: '--restore',
    value: { name: 'file' },
    help: [
      groups.kind,
      "Create the cluster from a file of `quorate save`. A lab's programs run with a node's privileges, as those of an image do",
    ],
  },
  trust: {
    flag: '--trust',
    help: [groups.kind, "With --restore, allow the file's node image, mounts, non-loopback addresses, and settings that can run programs"],
    needs: ['savedCluster'],
    field: 'trust',
  },
  bestEffort: {
    flag: '--best-effort',
    help: [
      groups.kind,
      'Only warn if a setting of --config cannot be honored, if pods lack limits or outbound access, or if a copy lacks objects or may share files with its original',
    ],
    field: 'bestEffort',
  },
  controlPlanes: {
    flag: '--control-planes',
    value: { name: 'count', parser: 'count' },
    help: [groups.modifiers, 'Number of control plane nodes: 1, 3, 5, 7 or 9 (default: 3)'],
    needs: ['noConfigFile'],
    field: 'controlPlanes',
  },
  workers: {
    flag: '--workers',
    value: { name: 'count', parser: 'count' },
    help: [groups.modifiers, 'Number of workers, which are simulated except in a lab (default: 2, or 0 if --runtime is cri or process)'],
    needs: ['noConfigFile'],
    field: 'workers',
  },
  zones: {
    flag: '--zones',
    value: { name: 'zones', parser: 'zones' },
    help: [groups.modifiers, 'Number or comma-separated names of the zones to spread the nodes over'],
    needs: ['init', 'newNodes'],
    setting: 'zones',
  },
  etcd: {
    flag: '--etcd',
    value: { name: 'kind', choices: storeKinds },
    help: [
      groups.modifiers,
      'Store for cluster data. "embedded" is Quorate\'s single-process store, "stacked" runs an etcd member on each control plane node, ' +
        'and "external" runs three separate etcd members. The last two download etcd if it is not on your PATH (default: embedded, or stacked for labs and upstream)',
    ],
    needsByValue: { embedded: ['ownApiServer'], stacked: ['anyControlPlane'], external: ['anyControlPlane'] },
    field: 'store',
  },
  config: {
    flag: '--config',
    value: { name: 'file' },
    help: [groups.modifiers, 'kind configuration file that describes the cluster, or - for standard input'],
    needs: ['ownTopology', 'init'],
  },
  runtime: {
    flag: '--runtime',
    value: { name: 'kind', choices: runtimes, suggest: meantByRuntime },
    help: [
      groups.pods,
      'Runtime for pods. "sim" simulates them, "cri" adds a node that runs real containers with containerd (Linux only, root is optional), ' +
        '"process" adds a node that runs each container\'s command as a local process, ' +
        'and "hosts" creates a lab with the first of the drivers namespaces, docker and podman that works (default: sim)',
    ],
    needsByValue: { sim: ['noDriver'], cri: ['noDriver', 'ownWorkloads'], process: ['noDriver', 'ownWorkloads'], hosts: ['ownWorkloads'] },
  },
  permissive: {
    flag: '--permissive',
    help: [
      groups.pods,
      'Let charts install on simulated pods: skip their webhooks, pass their tests, and start them although a Secret or ConfigMap is missing. Also skips the webhooks of a copy, and allows unsupported settings of --config',
    ],
    needs: ['simulatedPods', 'ownApiServer'],
    setting: 'permissive',
  },
  allowLocalPorts: {
    flag: '--allow-local-ports',
    value: { name: 'ports', parser: 'ports' },
    help: [
      groups.pods,
      'Comma-separated ports of this machine on which the API server may reach any program in place of a simulated pod, or "none". ' +
        "A server that a caBundle verifies needs no entry, except in a copy or a restore without --trust. Replaces an existing cluster's list",
    ],
    needs: ['simulatedPods'],
    field: 'localPorts',
  },
  registry: {
    flag: '--registry',
    value: { name: 'host:port', parser: 'registry' },
    help: [groups.pods, 'In a lab or with --runtime cri, a registry with plain HTTP that the nodes pull from, such as localhost:5001'],
    needs: ['imagePulls', 'preparedHosts'],
    setting: 'registry',
  },
  registryMirror: {
    flag: '--registry-mirror',
    value: { name: '[registry=]url', parser: 'mirrors' },
    help: [groups.pods, 'In a lab or with --runtime cri, a mirror of docker.io or of the named registry. Can be repeated'],
    needs: ['imagePulls', 'preparedHosts'],
    setting: 'mirrors',
  },
  ipFamily: {
    flag: '--ip-family',
    value: { name: 'family', choices: clusterIpFamilies },
    help: [groups.network, 'IP family of nodes, pods and Services. "dual" gives them both IPv4 and IPv6 addresses (default: ipv4)'],
    needs: ['ownTopology', 'init'],
    needsByValue: { ipv6: ['ipv6'], dual: ['ipv6'] },
    decides: 'ipFamily',
    storedValue: ({ ipFamily }) => ipFamily ?? 'ipv4',
  },
  apiPort: {
    flag: '--api-port',
    value: { name: 'port', parser: 'port' },
    help: [groups.network, 'Port of the Kubernetes API on 127.0.0.1, or 0 to choose a free port (default: 0)'],
    field: 'apiPort',
  },
  kubeconfig: {
    flag: '--kubeconfig',
    value: { name: 'file' },
    help: [groups.network, 'Kubeconfig file to add the context to (default: $KUBECONFIG or ~/.kube/config)'],
    field: 'kubeconfig',
  },
  faults: {
    flag: '--faults',
    help: [groups.network, 'Serve the FaultRule resource, with which tests make API requests fail'],
    needs: ['faultRules', 'ownApiServer'],
    setting: 'faults',
  },
  nodeImage: {
    flag: '--node-image',
    value: { name: 'image' },
    help: [groups.labs, 'With Docker or Podman, a prebuilt node image to use instead of building one'],
    needs: ['engine'],
    field: 'nodeImage',
  },
  subnet: {
    flag: '--subnet',
    value: { name: 'cidr', parser: 'subnet' },
    help: [groups.labs, 'With Docker or Podman, the /24 network of the hosts (default: chosen by the engine)'],
    needs: ['engine'],
    field: 'subnet',
  },
  allowKernelModules: {
    flag: '--allow-kernel-modules',
    help: [
      groups.labs,
      "With Docker or Podman, let pods have the SYS_MODULE capability, with which they can load code into the kernel of the engine's machine",
    ],
    needs: ['engine'],
    setting: 'kernelModules',
  },
  controlPlane: {
    flag: '--control-plane',
    value: { name: 'kind', choices: ['pods', 'services', 'compact'], suggest: meantByControlPlane },
    help: [
      groups.labs,
      'How the API server, controller manager, scheduler and kube-proxy run: as pods, as systemd services, ' +
        'or in the process of the kubelet ("compact"), which starts fastest (default: pods)',
    ],
    needs: ['lab', 'init'],
    needsByValue: { compact: ['ownApiServer'] },
    settingByValue: { services: 'controlPlaneServices', compact: 'compact' },
    storedValue: ({ compact, controlPlaneServices }) => (compact && 'compact') ?? (controlPlaneServices && 'services') ?? 'pods',
  },
  init: {
    flag: '--no-init',
    help: [groups.labs, 'Leave the hosts prepared but empty, so that you can run init and join yourself'],
    needs: ['lab'],
    field: 'init',
  },
  podNetwork: {
    flag: '--no-pod-network',
    help: [groups.labs, 'Leave out the built-in pod network, so that you can install another one'],
    needs: ['lab', 'init'],
    setting: 'noPodNetwork',
  },
  offline: {
    flag: '--offline',
    help: [groups.labs, 'Block all outbound network access of the hosts, even to pull images'],
    needs: ['lab'],
    field: 'offline',
  },
  hostRoot: {
    flag: '--host-root',
    value: { name: 'dir' },
    help: [groups.labs, "With --no-init, boot the hosts from this Linux distribution's root directory"],
    needs: ['noEngine', 'lab', 'ownComponents', 'noInit'],
    field: 'hostRoot',
  },
  distribution: { flag: '--distribution', needsByValue: { upstream: ['anyControlPlane'] }, decides: 'upstream' },
  kubernetesVersion: { flag: '--kubernetes-version', needs: ['anyControlPlane'] },
  kubernetesDir: { flag: '--kubernetes-dir', needs: ['anyControlPlane'] },
}

/** Returns the entries of the table. */
export function optionsInOrder(): (readonly [OptionName, UpOption<unknown>])[] {
  return Object.entries(upOptions) as [OptionName, UpOption<unknown>][]
}

/** Other tools use the word runtime for a container engine or a container runtime. */
function meantByRuntime(value: string): string | undefined {
  if (driverKinds.some((driver) => driver === value)) return `--driver ${value}`
  if (['lab', 'kind', 'container', 'containers'].includes(value)) return '--driver docker'
  if (['containerd', 'cri-o', 'crio'].includes(value)) return '--driver docker or --runtime cri, which both run containerd'
  return undefined
}

/** A number is most likely a typo of --control-planes. */
function meantByControlPlane(value: string): string | undefined {
  return /^\d+$/.test(value) ? `--control-planes ${value}` : undefined
}
