/**
 * The manifest of a saved cluster, which is the first entry of its file. The file may come from anyone, so each value that reaches a path
 * or a command line has a strict form here. trust.ts lists the valid values that still need the user's consent.
 */
import * as v from 'valibot'
import { parseCidr, parseIp } from '../../api/ip.js'
import { engineKinds } from '../engine/engine.js'
import { storeKinds } from '../home/cluster-state.js'
import { isFullVersion } from '../upstream/version.js'
import type { ClusterSettings, NodeSettings } from '../config/layout/settings.js'
import { hostName } from '../command-host.js'
import { controlPlanesMax } from '../config/quorum.js'
import { escapeLine } from '../../base/terminal-text.js'

export const formatVersion = 1
export const manifestBytesMax = 64 * 2 ** 20

/** The services of a lab's hosts whose state is saved if a boot would change it. */
export const savedServices = [
  'containerd',
  'etcd',
  'kubelet',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kube-proxy',
] as const

const text = v.string()
const flag = v.exactOptional(v.literal(true))
const strings = v.record(text, text)
const list = <Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.readonly())
const matching = (pattern: RegExp) => v.pipe(text, v.regex(pattern))
const passing = (test: (value: string) => unknown) =>
  v.pipe(
    text,
    v.check((value) => Boolean(test(value))),
  )
const between = (min: number, max: number) => v.pipe(v.number(), v.integer(), v.minValue(min), v.maxValue(max))

const port = between(0, 65_535)
const address = passing(parseIp)
const cidrs = passing((value) => value.split(',').every(parseCidr))
const nodeName = matching(hostName)
const version = passing(isFullVersion)
/** No part of it is empty or has only dots, and it has none of the separators of Windows. */
const relativePath = passing((value) => value.split('/').every((part) => /^(?!\.*$)[^\\:\p{Cc}]+$/u.test(part)))
const args = list(v.strictObject({ name: text, value: text }))
const document = v.exactOptional(v.record(text, v.unknown()))
const mirrors = list(v.strictObject({ registry: text, url: passing((value) => URL.canParse(value)) }))

const component = v.strictObject({
  args: v.exactOptional(args),
  volumes: v.exactOptional(
    list(
      v.strictObject({
        name: text,
        hostPath: text,
        mountPath: text,
        readOnly: v.exactOptional(v.boolean()),
        pathType: v.exactOptional(text),
      }),
    ),
  ),
  env: v.exactOptional(list(v.strictObject({ name: text, value: v.exactOptional(text) }))),
})

/** The type makes the author of a new setting decide here, and in trust.ts, whether a file may choose it. */
const clusterSettings = v.strictObject({
  upstream: v.exactOptional(v.strictObject({ version })),
  controlPlaneServices: flag,
  compact: flag,
  ipFamily: v.exactOptional(v.picklist(['ipv6', 'dual'])),
  podSubnet: v.exactOptional(cidrs),
  serviceSubnet: v.exactOptional(cidrs),
  dnsDomain: v.exactOptional(matching(/^[\w.-]+$/)),
  dnsSearch: v.exactOptional(list(text)),
  noPodNetwork: flag,
  noKubeProxy: flag,
  apiAddress: v.exactOptional(address),
  kernelModules: flag,
  zones: v.exactOptional(list(text)),
  copy: v.exactOptional(v.strictObject({ hasNodes: v.boolean() })),
  permissive: flag,
  faults: flag,
  registry: v.exactOptional(passing((value) => URL.canParse(`http://${value}`))),
  mirrors: v.exactOptional(mirrors),
  directMirrors: v.exactOptional(mirrors),
  registryTls: v.exactOptional(strings),
  containerdPatch: v.exactOptional(text),
  components: v.exactOptional(
    v.strictObject({
      'kube-apiserver': v.exactOptional(component),
      'kube-controller-manager': v.exactOptional(component),
      'kube-scheduler': v.exactOptional(component),
    }),
  ),
  certSans: v.exactOptional(list(text)),
  kubelet: document,
  kubeProxy: document,
  etcdArgs: v.exactOptional(args),
  kubeadm: document,
} satisfies Record<keyof ClusterSettings, unknown>)

const taint = v.strictObject({
  key: text,
  value: v.exactOptional(text),
  effect: v.picklist(['NoSchedule', 'PreferNoSchedule', 'NoExecute']),
  timeAdded: v.exactOptional(text),
})

const nodeSettings = v.strictObject({
  labels: v.exactOptional(strings),
  taints: v.exactOptional(list(taint)),
  capacity: v.exactOptional(strings),
  kubeletArgs: v.exactOptional(args),
  kubeadm: document,
  mounts: v.exactOptional(
    list(v.strictObject({ source: text, target: text, readOnly: v.boolean(), options: v.exactOptional(list(text)) })),
  ),
  ports: v.exactOptional(
    list(v.strictObject({ address, hostPort: port, nodePort: port, protocol: v.exactOptional(v.picklist(['udp', 'sctp'])) })),
  ),
} satisfies Record<keyof NodeSettings, unknown>)

/** The nodes of a cluster that was stopped as a whole count as on. */
const wasStopped = flag
const commonNode = { name: nodeName, power: v.picklist(['on', 'off', 'paused']), settings: v.exactOptional(nodeSettings) }
const file = v.strictObject({ path: relativePath, base64: v.pipe(text, v.base64()) })

const nodesOf = <Node extends v.GenericSchema<{ name: string; role: string }>>(node: Node) =>
  v.pipe(
    v.array(node),
    v.check((nodes) => nodes.some(({ role }) => role === 'control-plane')),
    v.check((nodes) => new Set(nodes.map(({ name }) => name.toLowerCase())).size === nodes.length),
    v.readonly(),
  )

const simulatedNode = v.variant('role', [
  v.strictObject({ ...commonNode, role: v.literal('worker'), address }),
  v.strictObject({
    ...commonNode,
    role: v.literal('control-plane'),
    address,
    /** The place of the node's ports in the cluster's block. */
    index: between(0, controlPlanesMax - 1),
    /** The node's files, except those in `generated`. */
    files: list(file),
    /** The paths of the files that the user has not changed, which a restore generates again. */
    generated: list(relativePath),
  }),
])

const simulated = v.strictObject({
  kind: v.literal('simulated'),
  wasStopped,
  store: v.picklist(storeKinds),
  /** The minor version of the etcd that wrote the snapshot. */
  etcdMinor: v.exactOptional(between(0, 99)),
  portBlock: port,
  apiPort: port,
  settings: v.exactOptional(clusterSettings),
  /** The CAs and the keys for ServiceAccounts. */
  pki: list(file),
  nodes: nodesOf(simulatedNode),
  killedKwokNodes: list(v.strictObject({ name: text, uid: text, address: text, zone: v.optional(text) })),
})

const labNode = v.strictObject({
  ...commonNode,
  role: v.picklist(['control-plane', 'worker', 'etcd']),
  index: between(1, 20),
  partition: v.exactOptional(between(1, 1_000_000)),
  /** The services that run although they are disabled, or the reverse. */
  services: v.record(v.picklist(savedServices), v.picklist(['start', 'stop'])),
  /** The image layers whose archives are not on the disk, because containerd has unpacked them. */
  omittedLayers: list(matching(/^sha256:[\da-f]{64}$/)),
  /** The files that have lost their credentials. They replace those of the host's disk. */
  files: list(file),
})

const lab = v.strictObject({
  kind: v.literal('lab'),
  wasStopped,
  store: v.picklist(['stacked', 'external']),
  portBlock: port,
  apiPort: port,
  settings: v.exactOptional(clusterSettings),
  init: v.boolean(),
  offline: v.boolean(),
  engine: v.picklist(engineKinds),
  architecture: v.picklist(['amd64', 'arm64']),
  imageId: matching(/^(sha256:)?[\da-f]{64}$/),
  prebuiltImage: v.exactOptional(text),
  subnet: v.pipe(cidrs, v.regex(/^[\d.]+\.0\/24$/)),
  loadBalancerCidr: v.pipe(cidrs, v.regex(/^127\.[\d.]+\/(16|32)$/)),
  loadedVersions: list(version),
  /** The files of the lab's directory that `node add` needs. */
  files: list(file),
  nodes: nodesOf(labNode),
})

/** The parts of the cluster that worked when it was saved. */
const health = v.strictObject({
  /** The Ready nodes, each with the addresses of DNS and webhooks that it reached, such as tls://10.96.0.7:443. */
  nodes: list(v.strictObject({ name: nodeName, reached: list(matching(/^(tcp|tls):\/\/([\d.]+|\[[\da-f:]+\]):\d+$/)) })),
  /** The number of ready pods by workload, such as "Deployment default/web". */
  workloads: v.record(text, between(1, 1_000_000)),
  /** Whether a controller manager was leading, without which no EndpointSlice follows its pods. */
  hasControllers: v.boolean(),
})

const manifestSchema = v.strictObject({
  format: v.literal(formatVersion),
  savedAt: passing((value) => !Number.isNaN(Date.parse(value))),
  /** The release of Quorate. */
  savedBy: text,
  /** The name of the cluster that was saved. The files of 0.5.0 lack this field and the next two. */
  name: v.exactOptional(matching(/^[a-z\d][a-z\d.-]*$/)),
  /** Whether the user's kubeconfig had the context kind-NAME. */
  kindContext: flag,
  /** The sources of the mounts in which a lab had PersistentVolumes. It is absent if `health` is. */
  claimMounts: v.exactOptional(list(text)),
  cluster: v.variant('kind', [simulated, lab]),
  /** It is absent if the cluster was stopped, or if its API did not respond. */
  health: v.exactOptional(health),
})

export type Manifest = v.InferOutput<typeof manifestSchema>
export type SavedCluster = Manifest['cluster']
export type SavedSimulation = v.InferOutput<typeof simulated>
export type SavedControlPlane = Extract<SavedSimulation['nodes'][number], { role: 'control-plane' }>
export type SavedLab = v.InferOutput<typeof lab>
export type SavedHost = v.InferOutput<typeof labNode>
export type SavedFile = v.InferOutput<typeof file>
export type Health = v.InferOutput<typeof health>

/** Returns the path of the first field that keeps parsed JSON from being a manifest, or undefined if it is one. */
export function invalidField(data: unknown): string | undefined {
  const { issues } = v.safeParse(manifestSchema, data, { abortEarly: true })
  return issues && escapeLine(v.getDotPath(issues[0]) ?? 'the top level')
}

export function manifestText(manifest: Manifest): string {
  return `${JSON.stringify(manifest, null, 2)}\n`
}

export function savedFile(path: string, content: string | Uint8Array): SavedFile {
  return { path, base64: Buffer.from(content).toString('base64') }
}

export function contentOf({ base64 }: SavedFile): Buffer {
  return Buffer.from(base64, 'base64')
}

/** Returns the nodes that were running and connected to the others. */
export function activeNodes({ nodes }: SavedCluster): SavedCluster['nodes'][number][] {
  return nodes.filter((node) => node.power === 'on' && !('partition' in node))
}

/** Returns whether the nodes are those of `quorate kind create cluster` in Docker or Podman. Other control plane nodes are named cp-N. */
export function hasKindNodes(nodes: readonly { readonly name: string }[]): boolean {
  return nodes.some(({ name }) => /-control-plane\d*$/.test(name))
}

/** Returns the settings without the location of upstream's binaries, which only the restoring user may choose. */
export function portableSettings(settings: ClusterSettings | undefined): Pick<SavedCluster, 'settings'> {
  if (!settings) return {}
  const { upstream, ...others } = settings
  return { settings: upstream ? { ...others, upstream: { version: upstream.version } } : others }
}
