/** Keeps this machine's proxy and registry credentials out of a saved lab. Pure. */
import { isRecord } from '../../../../base/record.js'
import { parseToml, type TomlTable, tomlText } from '../../../config/layout/containerd-config.js'
import type { DiskFile } from '../driver.js'
import { proxyFile } from '../pull-proxy.js'

/** The kubelet reads a registry's credentials from these files. containerd logs its configuration to the journal. */
export const withheldPaths: readonly string[] = [
  proxyFile,
  '/var/log/journal/*',
  ...['/var/lib/kubelet', '/root', ''].flatMap((directory) => [`${directory}/.docker/config.json`, `${directory}/.dockercfg`]),
  '/var/lib/kubelet/config.json',
]

/** The directories and files in which users configure a registry or a proxy. */
export const configurationPaths: readonly string[] = [
  '/etc/containerd',
  '/etc/systemd/system/*.d',
  '/etc/default',
  '/etc/environment',
  '/etc/profile.d',
  '/etc/apt/apt.conf.d',
]

const secretTables = ['auth', 'auths', 'header', 'headers']

/** Returns the text of a configuration file without the passwords of proxies and registries. It is unchanged if it has none. */
export function withoutCredentials({ path, text }: Pick<DiskFile, 'path' | 'text'>): string {
  const withoutUsers = text.replace(/^.*proxy.*$/gim, (line) => line.replace(/:\/\/[^\s/"']*@/g, '://'))
  return path.startsWith('/etc/containerd/') ? withoutRegistryAuth(withoutUsers) : withoutUsers
}

/** A user who practices repairs may have broken the file, and it must stay broken. */
export function withoutRegistryAuth(toml: string): string {
  try {
    const table = parseToml(toml)
    const cleaned = tomlText(withoutSecretTables(table))
    return cleaned === tomlText(table) ? toml : cleaned
  } catch {
    return toml.replace(/^(\s*(?:password|auth|identitytoken|authorization)\s*=).*$/gim, '$1 ""')
  }
}

function withoutSecretTables(table: TomlTable): TomlTable {
  const kept = Object.entries(table).filter(([key]) => !secretTables.includes(key))
  return Object.fromEntries(kept.map(([key, value]) => [key, isRecord(value) ? withoutSecretTables(value) : value]))
}
