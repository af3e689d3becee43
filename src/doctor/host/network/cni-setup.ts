/** Finds the CNI configuration that containerd uses on a node. */
import { messageOf } from '../../../base/errors.js'
import { isRecord } from '../../../base/record.js'
import { tomlSettings } from '../toml-settings.js'
import { unreadable } from '../view.js'
import type { NodeContext } from './node-context.js'

export const defaultConfDir = '/etc/cni/net.d'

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

export interface CniSetup {
  readonly confDir: string
  readonly binDirs: readonly string[]
  readonly needsLoopback: boolean
  /** The file that sorts first, which is the only one that containerd loads. */
  readonly active: CniFile | undefined
  /** The names of the other configuration files. */
  readonly ignored: readonly string[]
}

/** Returns undefined if containerd cannot load its configuration, which the check of the runtime reports. */
export async function cniSetup(context: NodeContext): Promise<CniSetup | undefined> {
  const { name, view, kubelet } = context
  const endpoint = kubelet.setting('containerRuntimeEndpoint')?.value ?? ''
  if (/crio|dockerd/.test(endpoint)) throw unreadable(`the container runtime of ${name} is not containerd`)
  // The dump includes imported files and the defaults of this build, which differ between distributions.
  const { code, stdout } = await view.run(['containerd', 'config', 'dump'])
  if (code !== 0) return undefined
  const settings = tomlSettings(stdout)
  const values = (key: string) => [settings(key)[0]].flat().filter((value): value is string => typeof value === 'string' && value !== '')
  const [confDir] = values('conf_dir')
  if (!confDir) return undefined
  const [first, ...ignored] = await configurationsIn(context, confDir)
  const path = `${confDir}/${first}`
  return {
    confDir,
    binDirs: values('bin_dir').length > 0 ? values('bin_dir') : values('bin_dirs'),
    needsLoopback: !settings('use_internal_loopback').includes(true),
    active: first === undefined ? undefined : parseCniFile(path, (await view.file(path)) ?? ''),
    ignored,
  }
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
