/** Turns a requested version or directory into a release, and makes sure that its binaries are on this machine. */
import { resolve } from 'node:path'
import { kubernetesMinor } from '../../api/version.js'
import { QuorateError } from '../../base/errors.js'
import type { Progress } from '../config/options.js'
import type { LocalContext } from '../context.js'
import { fillCache, newestCached } from './cache.js'
import { checkDirectory, releaseIn } from './directory.js'
import { downloadFailed, downloadText } from './download.js'
import { findEnvtestArchive, envtestArchiveBinaries } from './envtest/archive.js'
import type { Network } from './http-get.js'
import type { UpstreamBinary, UpstreamRelease } from './release.js'
import { sourcesOf } from './sources.js'
import { type BinaryTarget, foreignTarget, thisTarget } from './target.js'
import { isFullVersion, minorOf, oldestMinorWithoutKubeadm, parseVersion, satisfies } from './version.js'

export interface ReleaseRequest {
  /** A minor or full version. Defaults to the version in the directory, or to the minor version that Quorate serves. */
  readonly version?: string | undefined
  readonly directory?: string | undefined
  /** The system that will run the binaries. Defaults to this machine. */
  readonly target?: BinaryTarget | undefined
}

export interface ObtainOptions {
  readonly progress: Progress
  readonly signal: AbortSignal
  /** Has the mirror and proxy variables. Defaults to the environment of this process. */
  readonly env?: NodeJS.ProcessEnv
}

/** A minor version means the newest cached release that has the binaries, so that it needs the network only once. */
export async function resolveRelease(
  context: LocalContext,
  request: ReleaseRequest,
  binaries: readonly UpstreamBinary[],
  options: ObtainOptions,
): Promise<UpstreamRelease> {
  const target = foreignTarget(context.platform, request.target)
  checkPublished((target ?? context.platform).os, binaries)
  const requested = request.version === undefined ? undefined : parseVersion(request.version, 'the Kubernetes version')
  const own = request.directory === undefined ? undefined : await releaseIn(context, resolve(request.directory), requested, target)
  const version = own?.version ?? requested ?? `v1.${kubernetesMinor}`
  checkAge(version, binaries)
  if (own) return own
  if (isFullVersion(version)) return { version, target }
  const cached = newestCached(context, version, binaries, target)
  if (cached !== undefined) return { version: cached, target }
  options.progress.working(`Looking up the latest release of Kubernetes ${version}`)
  return {
    version: await online(context, options, (network) => latestRelease(version, target ?? thisTarget(context.platform), network)),
    target,
  }
}

/** Downloads the binaries that are not cached yet, or checks those in the release's directory. */
export async function obtainRelease(
  context: LocalContext,
  release: UpstreamRelease,
  binaries: readonly UpstreamBinary[],
  options: ObtainOptions,
): Promise<void> {
  checkPublished((release.target ?? context.platform).os, binaries)
  if (release.directory !== undefined) return checkDirectory(context, release, binaries)
  return online(context, options, (network) => fillCache(context, release, binaries, network, options.progress))
}

async function latestRelease(minor: string, target: BinaryTarget, network: Network): Promise<string> {
  if (target.os === 'darwin') return (await findEnvtestArchive(minor, target, network)).version
  const url = `${sourcesOf(network.env).kubernetes}/stable-${minor.slice(1)}.txt`
  const version = (await downloadText(url, network)).trim()
  if (isFullVersion(version) && satisfies(version, minor)) return version
  throw downloadFailed(url, `it does not name a release of ${minor}`, `Specify a full version, such as ${minor}.0.`)
}

/** Runs a download, and reports an abort as QuorateError Interrupted. */
export async function online<T>({ clock }: LocalContext, options: ObtainOptions, act: (network: Network) => Promise<T>): Promise<T> {
  const { signal, env = process.env } = options
  try {
    return await act({ clock, env, signal })
  } catch (error) {
    if (signal.aborted) throw new QuorateError('Interrupted', 'interrupted: run the command again to resume the download')
    throw error
  }
}

function checkAge(version: string, binaries: readonly UpstreamBinary[]): void {
  if (binaries.includes('kubeadm') || minorOf(version) >= oldestMinorWithoutKubeadm) return
  throw new QuorateError('BadUsage', `Kubernetes ${version} is not supported outside a lab`, {
    remedy: `Use 1.${oldestMinorWithoutKubeadm} or later. For a cluster, you can add --driver docker instead.`,
  })
}

function checkPublished(os: NodeJS.Platform, binaries: readonly UpstreamBinary[]): void {
  if (os === 'linux') return
  const isMac = os === 'darwin'
  const unavailable = binaries.filter((binary) => !(isMac && envtestArchiveBinaries.includes(binary)))
  if (unavailable.length === 0) return
  const forEnvtest = isMac ? 'omit --controllers and --nodes' : 'use WSL or a Linux virtual machine'
  throw new QuorateError('NotSupported', `the upstream distribution needs Linux to run ${unavailable.join(', ')}`, {
    remedy: `For a cluster, add --driver docker to \`quorate up\`. For envtest, ${forEnvtest}. Or pass --distribution quorate.`,
  })
}
