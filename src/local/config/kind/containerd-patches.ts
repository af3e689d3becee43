/**
 * Converts the containerd patches of a kind configuration. The mirrors and TLS settings of registries become hosts.toml files, because
 * containerd rejects them together with `config_path`. The other settings go into config.toml.
 */
import { changesResult } from '../../../component-base/ignored/ignored-settings.js'
import { criPlugin, mergeTables, type TomlTable, tomlText } from '../layout/containerd-config.js'
import { hostsDirectory } from '../layout/registries.js'
import type { ClusterSettings, RegistryMirror } from '../layout/settings.js'
import type { KindConfig } from './config-file.js'
import { type ContainerdField, containerdFields } from './containerd-patch-fields.js'
import { onlySetup } from './impacts.js'
import type { Review } from './review.js'

type ContainerdSettings = Pick<ClusterSettings, 'directMirrors' | 'registryTls' | 'containerdPatch'>

const configFile = '/etc/containerd/config.toml'
const unpatchable = 'containerd can be patched only with --driver docker or podman. For a registry, use --registry or --registry-mirror'
/** The kubelet and the node's other files depend on these settings, and so do pods that mount these paths. */
const reserved = new Map([
  ['root', '/var/lib/containerd'],
  ['state', '/run/containerd'],
  ['grpc.address', '/run/containerd/containerd.sock'],
])
const tlsTypes = new Map([
  ['insecure_skip_verify', 'boolean'],
  ['ca_file', 'string'],
  ['cert_file', 'string'],
  ['key_file', 'string'],
])
/** A registry's name becomes that of a directory. */
const registryName = /^[\w[][\w.:\]-]*$/

export function containerdSettings(config: KindConfig, review: Review): ContainerdSettings {
  if (!review.hasEngine) {
    reviewWithoutEngine(config, review)
    return {}
  }
  const mirrors = new Map<string, RegistryMirror[]>()
  const tls: ContainerdField[] = []
  const others: ContainerdField[] = []
  for (const setting of containerdFields(config, review)) {
    const [key, registry = '', option] = withinRegistry(setting.path)
    if (key === 'mirrors' && option === 'endpoint') mirrors.set(registry, mirrorsOf(registry, setting.value, setting.field, review))
    else if (key === 'mirrors') review.ignore(setting.field, 'a mirror has only the setting endpoint', changesResult)
    else if (key === 'configs' && option === 'tls') tls.push(setting)
    else others.push(setting)
  }
  const tables = others.flatMap((each) => forConfigFile(each, review)).map(({ path, value }) => tableWith(path, value))
  if (tables.length > 0) reviewMountedFiles(config, review)
  return {
    ...(mirrors.size > 0 ? { directMirrors: [...mirrors.values()].flat() } : {}),
    ...(tls.length > 0 ? { registryTls: tlsOf(tls, review) } : {}),
    ...(tables.length > 0 ? { containerdPatch: tomlText(tables.reduce(mergeTables)) } : {}),
  }
}

function reviewWithoutEngine(config: KindConfig, review: Review): void {
  if (review.capabilities.containers)
    for (const { field } of containerdFields(config, review).flatMap((each) => forConfigFile(each, review)))
      review.ignore(field, unpatchable, changesResult)
  else
    for (const field of ['containerdConfigPatches', 'containerdConfigPatchesJSON6902'] as const)
      if (config[field]?.length)
        review.ignore(field, unpatchable, { changesNoResult: 'this runtime pulls no images and has no containerd' })
}

/** Returns the rest of a path in the registry table, or an empty list for any other path. */
function withinRegistry([top, plugin, table, ...rest]: readonly string[]): string[] {
  return top === 'plugins' && plugin === criPlugin && table === 'registry' ? rest : []
}

function forConfigFile(setting: ContainerdField, review: Review): ContainerdField | [] {
  const { field, path, value } = setting
  if (path[0] === 'version') return []
  const actual = reserved.get(path.join('.'))
  if (actual) return value === actual ? [] : review.ignore(field, `the nodes always use ${actual}`, changesResult)
  const usesSystemd = review.isUpstream('kubelet')
  if (/^systemd_?cgroup$/i.test(path.at(-1) ?? '') && value !== usesSystemd)
    return review.ignore(field, `the kubelet and all runtimes use the ${usesSystemd ? 'systemd' : 'cgroupfs'} cgroup driver`, onlySetup)
  if (withinRegistry(path)[0] !== 'config_path') return setting
  // containerd searches a list of directories, and Quorate's has the mirrors.
  return value === '' || value === hostsDirectory ? [] : { ...setting, value: `${String(value)}:${hostsDirectory}` }
}

function tableWith([key = '', ...rest]: readonly string[], value: unknown): TomlTable {
  return { [key]: rest.length > 0 ? tableWith(rest, value) : value }
}

function reviewMountedFiles({ nodes = [] }: KindConfig, review: Review): void {
  for (const [index, { extraMounts = [] }] of nodes.entries())
    if (extraMounts.some(({ containerPath }) => containerPath === configFile))
      review.ignore(`containerdConfigPatches (on nodes[${index}])`, `Quorate never changes a mounted ${configFile}`, changesResult)
}

function tlsOf(settings: readonly ContainerdField[], review: Review): Record<string, string> {
  const byHost = new Map<string, TomlTable>()
  for (const { field, path, value } of settings) {
    const [, host = '', , option = ''] = withinRegistry(path)
    if (!registryName.test(host)) review.ignore(field, 'a registry must be named HOST or HOST:PORT', changesResult)
    else if (tlsTypes.get(option) !== typeof value)
      review.ignore(field, 'containerd has no TLS setting of this name and type', changesResult)
    else byHost.set(host, { ...byHost.get(host), [option]: value })
  }
  return Object.fromEntries([...byHost].map(([host, options]) => [host, hostsFileOptions(options)]))
}

function hostsFileOptions(tls: TomlTable): string {
  const client = tls.cert_file ? [[tls.cert_file, tls.key_file ?? '']] : undefined
  return tomlText({ skip_verify: tls.insecure_skip_verify, ca: tls.ca_file || undefined, client })
}

function mirrorsOf(name: string, endpoints: unknown, field: string, review: Review): RegistryMirror[] {
  const registry = name === '*' ? '_default' : name
  if (!registryName.test(registry)) return review.ignore(field, 'a registry must be named HOST, HOST:PORT or *', changesResult)
  if (!Array.isArray(endpoints)) return review.reject(field, 'must be a list of URLs')
  return endpoints.flatMap((endpoint: unknown) => {
    const url = String(endpoint).replace(/^(?!\w+:\/\/)/, 'https://')
    const isValid = typeof endpoint === 'string' && /^https?:/.test(url) && URL.canParse(url)
    return isValid ? { registry, url } : review.reject(field, 'must list URLs such as http://kind-registry:5000')
  })
}
