/** Finds the CNI configuration that containerd or cri-dockerd uses on a node. */
import { messageOf } from '../../../base/errors.js'
import { isRecord } from '../../../base/record.js'
import { containerd, dockerEngine } from '../../../kubelet/runtimes/cri/known-runtimes.js'
import { criDockerdDirectories } from '../../../network/cni/plugin-directories.js'
import { commandLineOf, unitOn } from '../systemd.js'
import { tomlSettings } from '../toml-settings.js'
import { unreadable } from '../view.js'
import type { NodeContext } from './node-context.js'

interface Range {
  readonly subnet?: string
  readonly rangeStart?: string
  readonly rangeEnd?: string
}

export interface CniPlugin {
  readonly type: string
  readonly ipam?: Range & { readonly type?: string; readonly dataDir?: string; readonly ranges?: readonly (readonly Range[])[] }
}

export interface CniFile {
  readonly path: string
  readonly text: string
  /** The name of the network. */
  readonly name: string
  readonly plugins: readonly CniPlugin[]
  /** The reason why the runtime rejects the file. */
  readonly error?: string
}

interface CniSettings {
  /** The runtime's service, and its names for the settings of the two directories. */
  readonly runtime: { readonly service: string; readonly confKey: string; readonly binKey: string }
  readonly confDir: string
  readonly binDirs: readonly string[]
  readonly needsLoopback: boolean
}

export interface CniSetup extends CniSettings {
  /** The file that the runtime uses, or the first one if it can use none. */
  readonly active: CniFile | undefined
  /** The names of the configuration files that sort after it. */
  readonly ignored: readonly string[]
}

/** Returns undefined if containerd cannot load its configuration, which the check of the runtime reports. */
export async function cniSetup(context: NodeContext): Promise<CniSetup | undefined> {
  const { name, view, kubelet } = context
  const endpoint = kubelet.setting('containerRuntimeEndpoint')?.value ?? ''
  if (endpoint.includes('crio')) throw unreadable(`the container runtime of ${name} is neither containerd nor Docker Engine`)
  const isDocker = endpoint.includes('dockerd')
  const settings = await (isDocker ? criDockerdSettings(context) : containerdSettings(context))
  if (!settings) return undefined
  const names = await configurationsIn(context, settings.confDir)
  // containerd loads only the first file. cri-dockerd skips the files that are invalid or whose plugins are missing.
  const paths = (isDocker ? names : names.slice(0, 1)).map((each) => `${settings.confDir}/${each}`)
  const files = await Promise.all(paths.map(async (path) => parseCniFile(path, (await view.file(path)) ?? '')))
  const at = isDocker ? Math.max(0, await firstUsable(context, settings, files)) : 0
  return { ...settings, active: files[at], ignored: names.slice(at + 1) }
}

async function containerdSettings({ view }: NodeContext): Promise<CniSettings | undefined> {
  // The dump includes imported files and the defaults of this build, which differ between distributions.
  const { code, stdout } = await view.run(['containerd', 'config', 'dump'])
  if (code !== 0) return undefined
  const settings = tomlSettings(stdout)
  const values = (key: string) => [settings(key)[0]].flat().filter((value): value is string => typeof value === 'string' && value !== '')
  const [confDir] = values('conf_dir')
  if (!confDir) return undefined
  return {
    runtime: { service: containerd.service, confKey: 'conf_dir', binKey: 'bin_dir' },
    confDir,
    binDirs: values('bin_dir').length > 0 ? values('bin_dir') : values('bin_dirs'),
    needsLoopback: !settings('use_internal_loopback').includes(true),
  }
}

async function criDockerdSettings({ name, view }: NodeContext): Promise<CniSettings> {
  const { service } = dockerEngine
  const unit = await unitOn(view, service)
  if (unit?.loadState !== 'loaded') throw unreadable(`cannot read the flags of the ${service} service on ${name}`)
  const runtime = { service, confKey: '--cni-conf-dir', binKey: '--cni-bin-dir' }
  return { runtime, needsLoopback: true, ...criDockerdDirectories(await commandLineOf(view, unit)) }
}

/** Returns the index of the first valid file whose plugins are installed, or -1. */
async function firstUsable({ view }: NodeContext, { binDirs }: CniSettings, files: readonly CniFile[]): Promise<number> {
  const installed = (await Promise.all(binDirs.map((directory) => view.list(directory)))).flat().map(({ name }) => name)
  return files.findIndex(({ error, plugins }) => !error && plugins.every(({ type }) => installed.includes(type)))
}

/** Returns the names of the configuration files in the order in which the runtime considers them. */
export async function configurationsIn({ view }: NodeContext, directory: string): Promise<readonly string[]> {
  const entries = await view.list(directory)
  return entries.flatMap(({ name, isDirectory }) => (!isDirectory && /\.(conf|conflist|json)$/.test(name) ? [name] : [])).sort()
}

function parseCniFile(path: string, text: string): CniFile {
  const invalid = (error: string): CniFile => ({ path, text, name: '', plugins: [], error })
  let document: unknown
  try {
    document = JSON.parse(text)
  } catch (error) {
    return invalid(text.trim() === '' ? 'it is empty' : `it is not valid JSON (${messageOf(error).split('\n')[0]})`)
  }
  if (!isRecord(document)) return invalid('it is not a JSON object')
  const isList = path.endsWith('.conflist')
  const plugins = isList ? document.plugins : [document]
  if (!Array.isArray(plugins) || plugins.length === 0) return invalid('it has no list of plugins')
  if (!plugins.every((plugin) => isRecord(plugin) && typeof plugin.type === 'string' && plugin.type !== ''))
    return invalid(!isList && document.plugins ? 'a list of plugins needs the extension .conflist' : 'a plugin has no type')
  return { path, text, name: `${document.name ?? ''}`, plugins }
}

/** Returns the binaries that the runtime runs for each pod. flannel delegates to two others. */
export function binariesOf({ active, needsLoopback }: CniSetup): readonly string[] {
  const named = (active?.plugins ?? []).flatMap(({ type, ipam }) =>
    [type, ipam?.type || [], type === 'flannel' ? ['bridge', 'host-local'] : []].flat(),
  )
  return [...new Set([...named, ...(needsLoopback ? ['loopback'] : [])])]
}
