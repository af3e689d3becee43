/**
 * Configures containerd for `--registry` and `--registry-mirror`. A node has its own network, so it reaches a registry that uses plain
 * HTTP through a relay to this machine. It reaches HTTPS mirrors like any other registry.
 */
import { writeYaml } from '../../../api/codec/yaml/write-yaml.js'
import type { KubeObject } from '../../../api/object.js'
import { type Address, addressOf } from '../../../client/https/address.js'
import type { ClusterSettings, RegistryMirror } from './settings.js'

export interface RegistryRelay {
  /** The port that the relay listens on in the nodes' network. */
  readonly port: number
  /** The name of the Unix socket between the two networks. */
  readonly socket: string
  /** The registry, as this machine reaches it. */
  readonly target: Address
}

export interface HostsFile {
  readonly path: string
  readonly content: string
}

export const hostsDirectory = '/etc/containerd/certs.d'
const dockerHub = 'registry-1.docker.io'
/** The HTTPS proxy has the port before it. */
const firstRelayPort = 3_129

export function registryRelays(settings: ClusterSettings | undefined): RegistryRelay[] {
  return endpointsOf(settings).flatMap(({ url }, index) =>
    url.startsWith('http:') ? { port: firstRelayPort + index, socket: `registry-${index}.sock`, target: addressOf(new URL(url)) } : [],
  )
}

/** Returns containerd's hosts.toml of each registry. containerd tries the hosts in order, and then the registry itself. */
export function hostsFiles(settings: ClusterSettings | undefined, relayAddress: string): HostsFile[] {
  const files = new Map<string, string>()
  const tls = new Map(Object.entries(settings?.registryTls ?? {}))
  const add = (registry: string, host: string, pathOption = ''): void => {
    const options = pathOption + (tls.get(hostOf(host)) ?? '')
    files.set(registry, `${files.get(registry) ?? ''}[host.${JSON.stringify(host)}]\n  capabilities = ["pull", "resolve"]\n${options}`)
  }
  for (const [index, { registry, url }] of endpointsOf(settings).entries())
    add(registry, url.startsWith('http:') ? `http://${relayAddress}:${firstRelayPort + index}${new URL(url).pathname}` : url)
  // In containerd's `mirrors`, the path of an endpoint replaces /v2.
  for (const { registry, url } of settings?.directMirrors ?? [])
    add(registry, url, new URL(url).pathname === '/' ? '' : '  override_path = true\n')
  for (const host of tls.keys()) {
    const registry = host === dockerHub ? 'docker.io' : host
    // TOML does not allow a table twice, and a registry can be its own mirror.
    if (!files.get(registry)?.includes(`"https://${host}"`)) add(registry, `https://${host}`)
  }
  return [...files].map(([registry, content]) => ({ path: `${hostsDirectory}/${registry}/hosts.toml`, content }))
}

/** Unlike the host of a parsed URL, the result keeps an explicit default port. */
function hostOf(url: string): string {
  return url.split('/')[2] ?? ''
}

function endpointsOf({ registry, mirrors = [] }: ClusterSettings = {}): readonly RegistryMirror[] {
  return registry === undefined ? mirrors : [{ registry, url: `http://${registry}` }, ...mirrors]
}

/** Returns the ConfigMap from which Tilt and other tools learn where to push images (KEP-1755). */
export function registryObjects({ registry }: ClusterSettings = {}): KubeObject[] {
  if (registry === undefined) return []
  const metadata = { namespace: 'kube-public', name: 'local-registry-hosting' }
  const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'localRegistryHosting.v1': writeYaml({ host: registry }) } }
  return [configMap]
}
