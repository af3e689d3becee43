/** Fills in the unset fields of a configuration from kubeadm's defaults and from facts about the host. */
import { isRecord } from '../../base/record.js'
import { kubernetesVersion, minorVersionOf } from '../../api/version.js'
import type { ClusterConfiguration, InitConfiguration, JoinConfiguration, NodeRegistration, ResetConfiguration, Timeouts } from './types.js'
import { compactNodesGate } from './feature-gates.js'

/** The facts about the host that serve as defaults. */
export interface MachineFacts {
  readonly hostname: string
  /** Address of the interface with the default route. */
  readonly address: string
  /** The endpoint of the detected container runtime. Only commands that use the runtime look for it. */
  readonly criSocket?: string | undefined
}

export const defaultCriSocket = 'unix:///var/run/containerd/containerd.sock'
export const defaultBindPort = 6443
export const nodeTokenGroup = 'system:bootstrappers:kubeadm:default-node-token'
export const defaultTokenTtl = '24h0m0s'
export const tokenUsages = ['signing', 'authentication'] as const

type Given = Readonly<Record<string, unknown>> | undefined

const timeoutDefaults: Timeouts = {
  controlPlaneComponentHealthCheck: '4m0s',
  discovery: '5m0s',
  etcdAPICall: '2m0s',
  kubeletHealthCheck: '4m0s',
  kubernetesAPICall: '1m0s',
  tlsBootstrap: '5m0s',
  upgradeManifests: '5m0s',
}

export const clusterDefaults = {
  apiServer: {},
  caCertificateValidityPeriod: '87600h0m0s',
  certificateValidityPeriod: '8760h0m0s',
  certificatesDir: '/etc/kubernetes/pki',
  clusterName: 'kubernetes',
  controllerManager: {},
  dns: {},
  encryptionAlgorithm: 'RSA-2048',
  imageRepository: 'registry.k8s.io',
  kubernetesVersion,
  proxy: {},
  scheduler: {},
} as const

/** A label such as "stable" or "stable-1.36" means the newest release. Quorate does not look it up, and knows only the one that it serves. */
function resolvedVersion(version: string): string {
  const label = /^(?:stable|latest)(?:-1(?:\.(\d+))?)?$/.exec(version)
  if (!label) return version.replace(/^(?=\d)/, 'v')
  const [, minor] = label
  return minor === undefined || Number(minor) === minorVersionOf(kubernetesVersion) ? kubernetesVersion : `v1.${minor}.0`
}

export function defaultCluster(given: Given): ClusterConfiguration {
  const { etcd, networking, kubernetesVersion: version = kubernetesVersion, apiServer, ...rest } = present(given)
  const gates = present(rest.featureGates)
  // Generating RSA keys would take longer than starting a compact node.
  const isEcdsa = (gates.PublicKeysECDSA ?? gates[compactNodesGate]) === true
  return {
    ...clusterDefaults,
    ...(isEcdsa ? { encryptionAlgorithm: 'ECDSA-P256' } : {}),
    ...rest,
    kubernetesVersion: resolvedVersion(String(version)),
    apiServer: withLowercaseSans(present(apiServer)),
    etcd:
      isRecord(etcd) && isRecord(etcd.external)
        ? // Both are passed on, so that validation can reject the combination.
          { external: etcd.external, ...(isRecord(etcd.local) ? { local: etcd.local } : {}) }
        : { local: { dataDir: '/var/lib/etcd', ...memberOf(etcd, 'local') } },
    networking: { dnsDomain: 'cluster.local', serviceSubnet: '10.96.0.0/12', ...present(networking) },
  } as unknown as ClusterConfiguration
}

/** Converts the SANs to lowercase, because the DNS names of load balancers can contain uppercase letters. */
function withLowercaseSans({ certSANs, ...apiServer }: Record<string, unknown>): Record<string, unknown> {
  return Array.isArray(certSANs) ? { ...apiServer, certSANs: certSANs.map((name) => String(name).toLowerCase()) } : apiServer
}

export function defaultInit(given: Given, facts: MachineFacts): InitConfiguration {
  const { nodeRegistration, localAPIEndpoint, timeouts, bootstrapTokens, ...rest } = present(given)
  const tokens = Array.isArray(bootstrapTokens) ? bootstrapTokens : [{}]
  return {
    ...rest,
    bootstrapTokens: tokens.map((token) => ({
      ...(isRecord(token) && token.expires ? {} : { ttl: defaultTokenTtl }),
      groups: [nodeTokenGroup],
      usages: [...tokenUsages],
      ...present(token),
    })),
    localAPIEndpoint: defaultEndpoint(localAPIEndpoint, facts),
    nodeRegistration: defaultRegistration(nodeRegistration, facts),
    timeouts: { ...timeoutDefaults, ...present(timeouts) },
  } as unknown as InitConfiguration
}

export function defaultJoin(given: Given, facts: MachineFacts): JoinConfiguration {
  const { nodeRegistration, timeouts, controlPlane, discovery, ...rest } = present(given)
  const found = present(discovery)
  const tlsBootstrapToken = found.tlsBootstrapToken ?? memberOf(found, 'bootstrapToken').token
  return {
    caCertPath: '/etc/kubernetes/pki/ca.crt',
    ...rest,
    discovery: { ...found, ...(tlsBootstrapToken ? { tlsBootstrapToken } : {}) },
    ...(isRecord(controlPlane)
      ? { controlPlane: { ...controlPlane, localAPIEndpoint: defaultEndpoint(controlPlane.localAPIEndpoint, facts) } }
      : {}),
    nodeRegistration: defaultRegistration(nodeRegistration, facts),
    timeouts: { ...timeoutDefaults, ...present(timeouts) },
  } as unknown as JoinConfiguration
}

export function defaultUpgrade(): Readonly<Record<string, unknown>> {
  const changes = { certificateRenewal: true, etcdUpgrade: true, imagePullPolicy: 'IfNotPresent', imagePullSerial: true }
  return { apply: changes, diff: {}, node: changes, plan: { etcdUpgrade: true }, timeouts: timeoutDefaults }
}

export function defaultReset(given: Given): ResetConfiguration {
  const { timeouts, ...rest } = present(given)
  return {
    certificatesDir: clusterDefaults.certificatesDir,
    criSocket: defaultCriSocket,
    ...rest,
    timeouts: { ...timeoutDefaults, ...present(timeouts) },
  } as unknown as ResetConfiguration
}

function defaultEndpoint(given: unknown, { address }: MachineFacts): Record<string, unknown> {
  const { advertiseAddress, ...rest } = present(given)
  const isAny = advertiseAddress === undefined || advertiseAddress === '0.0.0.0' || advertiseAddress === '::'
  return { bindPort: defaultBindPort, ...rest, advertiseAddress: isAny ? address : advertiseAddress }
}

function defaultRegistration(given: unknown, { hostname, criSocket = defaultCriSocket }: MachineFacts): NodeRegistration {
  return {
    criSocket,
    imagePullPolicy: 'IfNotPresent',
    imagePullSerial: true,
    ...present(given),
    // Node names are lowercase, so a configured name is converted just like the hostname.
    name: String(present(given).name ?? hostname)
      .trim()
      .toLowerCase(),
  } as NodeRegistration
}

/** Returns the fields that are set. As in Go, null and '' mean the default. */
function present(given: unknown): Record<string, unknown> {
  if (!isRecord(given)) return {}
  return Object.fromEntries(
    Object.entries(given).filter(
      ([name, value]) => name !== 'apiVersion' && name !== 'kind' && value !== null && value !== undefined && value !== '',
    ),
  )
}

function memberOf(given: unknown, member: string): Record<string, unknown> {
  return isRecord(given) ? present(given[member]) : {}
}
