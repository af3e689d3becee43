/**
 * Finds the ways in which a saved cluster would reach outside itself. The user must allow them with --trust. Pure.
 *
 * Each field of the manifest has a rule here, or else this file does not compile. A field is harmless if it cannot choose an image, an
 * address, a path or a program on this machine. A lab's disks already decide everything in its hosts, so a field that acts only there is
 * harmless too. The components of a simulated cluster are the user's own processes.
 */
import { registryRelays } from '../config/layout/registries.js'
import type { ClusterSettings, NodeSettings } from '../config/layout/settings.js'
import type { Health, Manifest, SavedCluster, SavedControlPlane, SavedHost, SavedLab, SavedSimulation } from './manifest.js'
import { isLocalHost, isLoopback } from './local-hosts.js'
import { isCredential, isSharedCredential } from './credential-files.js'

const harmless = 'harmless'

/** A function runs only if its field is set. Each phrase that it returns completes the sentence "It would…". */
type Rule<Owner, Context = undefined> = typeof harmless | ((owner: Owner, context: Context) => string[])

/** Returns a phrase for each way, which completes the sentence "It would…". */
export function neededTrust(cluster: SavedCluster): string[] {
  return [...new Set(cluster.kind === 'lab' ? apply(labRules, cluster, undefined) : apply(simulationRules, cluster, undefined))]
}

function apply<Owner extends object, Context>(rules: Record<string, Rule<Owner, Context>>, owner: Owner, context: Context): string[] {
  const fields = owner as Record<string, unknown>
  return Object.entries(rules).flatMap(([key, rule]) => (rule === harmless || fields[key] === undefined ? [] : rule(owner, context)))
}

type SettingRule = (settings: ClusterSettings, kind: SavedCluster['kind']) => string[]

/** The other kind of cluster ignores the setting, or applies it only in its hosts. */
function only(kind: SavedCluster['kind'], needs: (settings: ClusterSettings) => string[]): SettingRule {
  return (settings, actual) => (actual === kind ? needs(settings) : [])
}

const relays = only('lab', (settings) =>
  registryRelays(settings).map(({ target }) => `connect the nodes to ${target.host}:${target.port} through this machine`),
)

const ownKubeletSettings = 'pass its own settings to the kubelets'

const settingRules = {
  apiAddress: only('lab', ({ apiAddress }) => (isLoopback(apiAddress as string) ? [] : [`publish the API on ${apiAddress}`])),
  kernelModules: only('lab', () => ['let pods load kernel modules']),
  registry: relays,
  mirrors: relays,
  upstream: only('simulated', ({ upstream }) => [`run the binaries of Kubernetes ${upstream?.version} as your user`]),
  components: only('simulated', ({ components }) => (hasOwnFlags(components) ? ['pass its own flags to the control plane'] : [])),
  kubelet: only('simulated', () => [ownKubeletSettings]),
  // These configure containerd, the resolver or a component in a lab's hosts.
  kubeProxy: harmless,
  etcdArgs: harmless,
  kubeadm: harmless,
  directMirrors: harmless,
  registryTls: harmless,
  containerdPatch: harmless,
  dnsSearch: harmless,
  // These name things inside the cluster, and add no route to this machine.
  ipFamily: harmless,
  podSubnet: harmless,
  serviceSubnet: harmless,
  dnsDomain: harmless,
  certSans: harmless,
  zones: harmless,
  // These switch between Quorate's own behaviors.
  controlPlaneServices: harmless,
  compact: harmless,
  noPodNetwork: harmless,
  noKubeProxy: harmless,
  copy: harmless,
  permissive: harmless,
  faults: harmless,
} satisfies Record<keyof ClusterSettings, Rule<ClusterSettings, SavedCluster['kind']>>

/** A copy turns some controllers off. Any other flag, variable or volume can name a file, an address or a program. */
function hasOwnFlags(components: ClusterSettings['components'] = {}): boolean {
  return Object.values(components).some(
    ({ args = [], ...others }) =>
      args.some(({ name }) => name !== 'controllers') || Object.values(others).some((values) => values.length > 0),
  )
}

interface NodeContext {
  readonly node: string
  readonly kind: SavedCluster['kind']
}

const nodeSettingRules = {
  mounts: ({ mounts = [] }, { node }) =>
    mounts.map(({ source, target, readOnly }) => `mount ${source} at ${target} on ${node}${readOnly ? ', read-only' : ''}`),
  ports: ({ ports = [] }, { node }) =>
    ports.flatMap(({ address, hostPort }) => (isLoopback(address) ? [] : `listen on port ${hostPort} of ${address} for ${node}`)),
  kubeletArgs: ({ kubeletArgs }, { kind }) => (kind === 'simulated' && kubeletArgs?.length ? [ownKubeletSettings] : []),
  // Only `init` and `join` in a lab's host read it.
  kubeadm: harmless,
  // These are only fields of the Node.
  labels: harmless,
  taints: harmless,
  capacity: harmless,
} satisfies Record<keyof NodeSettings, Rule<NodeSettings, NodeContext>>

type SimulatedNode = SavedSimulation['nodes'][number]

const commonNodeRules = {
  settings: ({ name, settings = {} }: SavedHost | SimulatedNode, { kind }: SavedCluster) =>
    apply(nodeSettingRules, settings, { node: name, kind }),
  // It is a host name, so it cannot leave the cluster's directory or be taken for a flag.
  name: harmless,
  role: harmless,
  power: harmless,
  index: harmless,
} as const

const simulatedNodeRules = {
  ...commonNodeRules,
  // The API server connects to a node's address for logs and metrics, and a node's own components for the API.
  address: ({ name, address }, { settings }) => (isLocalHost(address, settings) ? [] : [`connect to ${address} as the address of ${name}`]),
  files: (node, cluster) =>
    (node as SavedControlPlane).files.flatMap((file) => (isCredential(file, cluster) ? [] : `use its own /${file.path} on ${node.name}`)),
  // It only selects among the files that Quorate generates.
  generated: harmless,
} satisfies Record<keyof SavedControlPlane | keyof SimulatedNode, Rule<SimulatedNode, SavedSimulation>>

const hostRules = {
  ...commonNodeRules,
  // These act in the host.
  partition: harmless,
  services: harmless,
  omittedLayers: harmless,
  files: harmless,
} satisfies Record<keyof SavedHost, Rule<SavedHost, SavedLab>>

const commonClusterRules = {
  settings: ({ settings = {}, kind }: SavedCluster) => apply(settingRules, settings, kind),
  // The copy gets a block of its own, and listens only on the loopback address, if the port is free.
  portBlock: harmless,
  apiPort: harmless,
  kind: harmless,
  wasStopped: harmless,
  store: harmless,
} as const

const simulationRules = {
  nodes: (cluster) => cluster.nodes.flatMap((node) => apply(simulatedNodeRules, node, cluster)),
  pki: ({ pki }) => pki.flatMap(({ path }) => (isSharedCredential(path) ? [] : `use its own pki/${path}`)),
  ...commonClusterRules,
  // It is only compared with the version of this machine's etcd.
  etcdMinor: harmless,
  // Their addresses are only displayed.
  killedKwokNodes: harmless,
} satisfies Record<keyof SavedSimulation, Rule<SavedSimulation>>

const labRules = {
  nodes: (lab) => lab.nodes.flatMap((host) => apply(hostRules, host, lab)),
  ...commonClusterRules,
  // Without --trust, the name is never pulled or stored, and the ID counts only for a node image that the engine has. See saved-image.ts.
  prebuiltImage: harmless,
  imageId: harmless,
  // The engine's network gets this subnet only if the engine offers it.
  subnet: harmless,
  // It is only replaced with the copy's own range.
  loadBalancerCidr: harmless,
  // The releases come from the user's source, and run in the hosts.
  loadedVersions: harmless,
  // Only the names in lab-files.ts are written, and only the hosts use their contents.
  files: harmless,
  // It is Docker or Podman, and both --driver and QUORATE_DRIVER override it.
  engine: harmless,
  architecture: harmless,
  init: harmless,
  offline: harmless,
} satisfies Record<keyof SavedLab, Rule<SavedLab>>

/** `neededTrust` sees only the cluster, so the other fields must be harmless. Only a lab's hosts probe the addresses in `health.nodes`. */
void ({
  format: harmless,
  savedAt: harmless,
  savedBy: harmless,
  // The context is named after the user's cluster, and never replaces that of another.
  kindContext: harmless,
  // These can only prevent a restore.
  name: harmless,
  claimMounts: harmless,
  health: { nodes: harmless, workloads: harmless, hasControllers: harmless } satisfies Record<keyof Health, typeof harmless>,
} satisfies Record<Exclude<keyof Manifest, 'cluster'>, unknown>)
