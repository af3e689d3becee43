/** Finds out how a host's kubelet is configured, from its systemd unit, its flags and its configuration files. */
import { posix } from 'node:path'
import { parseYamlFile } from '../../../api/codec/yaml/yaml-file.js'
import { messageOf } from '../../../base/errors.js'
import { isRecord } from '../../../base/record.js'
import { flagPaths, kubeletFields } from '../../../kubelet/configuration/kubelet-fields.js'
import { type Document, isStringField } from '../../../kubelet/configuration/read.js'
import { commandLineOf, type Unit, unitOn } from '../systemd.js'
import type { HostView } from '../view.js'

export const kubeadmPaths = {
  config: '/var/lib/kubelet/config.yaml',
  kubeconfig: '/etc/kubernetes/kubelet.conf',
  flags: '/var/lib/kubelet/kubeadm-flags.env',
  ca: '/etc/kubernetes/pki/ca.crt',
  manifests: '/etc/kubernetes/manifests',
} as const

/** A value with the place that sets it. */
export interface Setting {
  /** The items of a list are joined with commas. */
  readonly value: string
  /** The flag or field, such as "--client-ca-file" or "authentication.x509.clientCAFile". */
  readonly name: string
  readonly file: string
}

export interface ConfigFile {
  readonly path: string
  /** Absent if the file does not exist. */
  readonly text?: string
  /** Absent if the file does not exist or cannot be parsed. */
  readonly document?: Document
  readonly syntaxError?: string
}

export interface KubeletSetup {
  /** Absent if the host does not run systemd. */
  readonly unit?: Unit
  /** The command line with variables expanded. It is empty without a loaded unit, and the paths are then those of kubeadm. */
  readonly commandLine: readonly string[]
  /** The flags by name, without dashes. */
  readonly flags: ReadonlyMap<string, Setting>
  /** The file of --config, followed by the drop-ins of --config-dir. */
  readonly configFiles: readonly ConfigFile[]
  /** Absent for a standalone kubelet, such as the one on an external etcd host. */
  readonly kubeconfigPath?: string
  /** Returns the effective value of a KubeletConfiguration field such as "staticPodPath", or undefined if no flag or file sets it. */
  setting(field: string): Setting | undefined
}

/** Returns undefined if the host has no kubelet, or has not joined a cluster. */
export async function kubeletSetup(view: HostView): Promise<KubeletSetup | undefined> {
  const unit = await unitOn(view, 'kubelet')
  const paths = unit?.loadState === 'masked' ? [] : [...(unit?.files ?? []), ...(unit?.environmentFiles ?? []).map(({ path }) => path)]
  const [commandLine, texts] = await Promise.all([unit ? commandLineOf(view, unit) : [], Promise.all(paths.map((path) => view.file(path)))])
  const fileWith = (text: string) => paths.findLast((_, at) => texts[at]?.replace(/^\s*[#;].*$/gm, '').includes(text))
  const flags = flagsOf(commandLine, (text) => fileWith(text) ?? paths[0] ?? '')
  const pathOf = (flag: 'config' | 'kubeconfig') => (commandLine.length > 0 ? flags.get(flag)?.value || undefined : kubeadmPaths[flag])
  const kubeconfigPath = pathOf('kubeconfig')
  const configFiles = await readConfigFiles(view, pathOf('config'), flags.get('config-dir')?.value)
  if (!unit?.isRunning && configFiles[0]?.text === undefined && !(await hasJoined(view, kubeconfigPath))) return undefined
  return { unit, commandLine, flags, configFiles, kubeconfigPath, setting: (field) => settingOf(field, flags, configFiles) }
}

/** Returns whether this is the Kubernetes kubelet. Quorate's kubelet is a subcommand. */
export const isUpstream = ({ commandLine }: KubeletSetup): boolean => commandLine.length > 0 && !commandLine.slice(1).includes('kubelet')

/** Returns whether `kubeadm init` or `kubeadm join` has written its files. The packaged kubelet fails until then. */
async function hasJoined(view: HostView, kubeconfigPath: string = kubeadmPaths.kubeconfig): Promise<boolean> {
  const paths = [kubeconfigPath, kubeadmPaths.kubeconfig, kubeadmPaths.config, kubeadmPaths.flags]
  return (await Promise.all(paths.map((path) => view.file(path)))).some((text) => text !== undefined)
}

/** Accepts every flag, because the kubelet's version and so its set of flags is unknown. */
function flagsOf(commandLine: readonly string[], fileWith: (text: string) => string): ReadonlyMap<string, Setting> {
  const flags = new Map<string, Setting>()
  for (const [at, word] of commandLine.entries()) {
    const [, name, inline] = /^--([^=]+)(?:=(.*))?$/s.exec(word) ?? []
    const next = commandLine[at + 1]
    const value = inline ?? (next === undefined || next.startsWith('-') ? 'true' : next)
    if (name) flags.set(name, { name: `--${name}`, value, file: fileWith(word) })
  }
  return flags
}

async function readConfigFiles(view: HostView, path: string | undefined, directory: string | undefined): Promise<ConfigFile[]> {
  if (path === undefined) return []
  const entries = directory ? await view.list(directory) : []
  const dropIns = entries.filter(({ name }) => name.endsWith('.conf')).map(({ name }) => posix.join(directory ?? '', name))
  return Promise.all([path, ...dropIns.sort()].map(async (each) => parseConfigFile(each, await view.file(each))))
}

function parseConfigFile(path: string, text: string | undefined): ConfigFile {
  if (text === undefined) return { path }
  try {
    // The Kubernetes kubelet only warns about a duplicate key.
    const parsed = parseYamlFile(text, path, { onDuplicateKey() {}, isString: (word) => isStringField(kubeletFields, word.path) })
    return { path, text, document: isRecord(parsed) ? parsed : {} }
  } catch (error) {
    return { path, text, syntaxError: messageOf(error).replace(`${path}: `, '') }
  }
}

function settingOf(field: string, flags: ReadonlyMap<string, Setting>, files: readonly ConfigFile[]): Setting | undefined {
  const flag = Object.keys(flagPaths).find((name) => flagPaths[name] === field) ?? field.replace(/[A-Z]/g, '-$&').toLowerCase()
  const inFiles = files.flatMap(({ path, document }) => {
    const value = field.split('.').reduce<unknown>((at, key) => (isRecord(at) ? at[key] : undefined), document)
    return value === undefined || value === null || value === '' ? [] : [{ name: field, value: textOf(value), file: path }]
  })
  return flags.get(flag) ?? inFiles.at(-1)
}

/** Writes a value as its flag takes it. */
function textOf(value: unknown): string {
  return isRecord(value)
    ? Object.entries(value)
        .map((pair) => pair.join('='))
        .join(',')
    : String(value)
}
