/**
 * Chooses an etcd and the tool that restores snapshots for it, as a pair. It rules out only the tools that are known not to work. Whether
 * etcd accepts the restored data is left to the trial in unpack.ts.
 */
import { dirname, join } from 'node:path'
import { QuorateError } from '../../../base/errors.js'
import { etcdEnvironment, etcdProgram } from '../../../base/etcd-environment.js'
import { spawnSync } from '../../../base/node/child-process.js'
import { findProgram } from '../../../base/node/find-program.js'
import { installHint, thisSystemFamily } from '../../../base/node/install-advice.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { memberManifestPath, withoutComments } from '../own-member.js'

export interface EtcdPrograms {
  /** The etcd that will run the restored data, or one of the same minor version. It is undefined if this host has none. */
  readonly etcd: string | undefined
  /** The path of etcdutl or etcdctl. */
  readonly restoreTool: string
}

interface Program {
  readonly path: string
  /** The 5 of 3.5.21, or undefined if the program does not report a version. */
  readonly minor: number | undefined
}

/** Takes the cluster's own etcd, as a path or a name on the PATH. Throws QuorateError EtcdctlMissing if no tool can restore for it. */
export function findEtcdPrograms(etcd: string = etcdProgram()): EtcdPrograms {
  const found = findEtcd(etcd)
  return { etcd: found?.path, restoreTool: chooseTool(found?.minor, found?.path) }
}

/** Like `findEtcdPrograms`, for this host's member. If the member runs from a container image, the host's etcd can be another version. */
export function findMemberPrograms(files: Pick<NodeFiles, 'read'>): EtcdPrograms {
  // The manifest may be broken, so it is searched instead of parsed.
  const [, image] = /\bimage"?:\s*["']?([^\s"']+)/.exec(withoutComments(files.read(memberManifestPath) ?? '')) ?? []
  if (image === undefined || image.startsWith('quorate/etcd-host:')) return findEtcdPrograms()
  const minor = minorIn(image, /:v?3\.(\d+)\./)
  const found = findEtcd(etcdProgram())
  const isSameVersion = minor !== undefined && found?.minor === minor
  return { etcd: isSameVersion ? found.path : undefined, restoreTool: chooseTool(minor, found?.path) }
}

/** Returns whether this host has an etcd of the same minor version as one of these members, and a tool that restores for it. */
export function canTryEtcd(memberVersions: readonly string[]): boolean {
  const found = findEtcd(etcdProgram())
  if (!found || !memberVersions.some((version) => minorIn(version, /^3\.(\d+)/) === found.minor)) return false
  try {
    chooseTool(found.minor, found.path)
    return true
  } catch (error) {
    if (error instanceof QuorateError) return false
    throw error
  }
}

/** Returns the path of an etcd, with the default of `findEtcdPrograms`. Throws QuorateError EtcdMissing if there is none. */
export function requireEtcd(etcd: string = etcdProgram()): string {
  const path = findProgram(etcd)
  if (path !== undefined) return path
  throw new QuorateError('EtcdMissing', `cannot find the etcd binary "${etcd}"`, {
    remedy: `Install etcd${installHint(thisSystemFamily(), 'etcd')}, or set QUORATE_ETCD to its path. To use the etcd of a local cluster, pass -c NAME.`,
  })
}

function findEtcd(name: string): Program | undefined {
  const path = findProgram(name)
  return path === undefined ? undefined : { path, minor: minorOf(path, '--version') }
}

/** Prefers a tool of etcd's own version, and then one in etcd's directory. */
function chooseTool(etcdMinor: number | undefined, etcdPath: string | undefined): string {
  const names = ['etcdutl', 'etcdctl']
  const neighbors = etcdPath === undefined ? [] : names.map((name) => join(dirname(etcdPath), name))
  const paths = new Set([...neighbors, ...names].flatMap((name) => findProgram(name) ?? []))
  const tools = [...paths].map((path) => ({ path, minor: minorOf(path, 'version') }))
  const usable = tools.filter((tool) => whyUnusable(tool, etcdMinor) === undefined)
  const versioned = usable.filter(({ minor }) => minor !== undefined)
  const chosen = versioned.find(({ minor }) => minor === etcdMinor) ?? versioned[0] ?? usable[0]
  if (chosen) return chosen.path
  const version = etcdMinor === undefined ? 'etcd' : `etcd 3.${etcdMinor}`
  const download = `Put the etcdutl of ${version} next to the etcd binary or on the PATH. It is at https://github.com/etcd-io/etcd/releases.`
  if (tools.length > 0) {
    const reasons = tools.map((tool) => `${tool.path} ${whyUnusable(tool, etcdMinor)}`)
    // etcd 3.4 has no etcdutl.
    throw new QuorateError(
      'EtcdctlMissing',
      `no installed etcdutl or etcdctl can restore a snapshot for ${version}: ${reasons.join('; ')}`,
      {
        remedy: etcdMinor === 4 ? installAdvice() : download,
      },
    )
  }
  throw new QuorateError('EtcdctlMissing', 'neither etcdutl nor etcdctl is installed', {
    remedy: (etcdMinor ?? 0) >= 6 ? download : installAdvice(),
  })
}

function installAdvice(): string {
  return `Install etcdutl, or an etcdctl before version 3.6${installHint(thisSystemFamily(), 'etcdctl')}.`
}

function whyUnusable({ path, minor }: Program, etcdMinor: number | undefined): string | undefined {
  if (minor === undefined) return undefined
  if (minor >= 6 && /etcdctl(\.\w+)?$/.test(path)) return `is version 3.${minor}, which has no "snapshot restore"`
  // Before 3.5, the tool writes the members only to the v2 store. Since 3.6, etcd reads them only from its database.
  if (minor < 5 && (etcdMinor ?? 0) >= 6) return `is version 3.${minor}, whose data etcd 3.6 and later cannot start`
  return undefined
}

function minorOf(program: string, argument: string): number | undefined {
  const env = { ...process.env, ...etcdEnvironment(), ETCDCTL_API: '3' }
  const { stdout } = spawnSync(program, [argument], { encoding: 'utf8', env, windowsHide: true })
  return minorIn(stdout ?? '', /version: 3\.(\d+)/i)
}

function minorIn(text: string, pattern: RegExp): number | undefined {
  const digits = pattern.exec(text)?.[1]
  return digits === undefined ? undefined : Number(digits)
}
