/** Fills the download cache. A binary gets its name only after it is verified, so a binary that exists is complete. */
import { dirname, join } from 'node:path'
import { makeDirectory, remove } from '../../base/node/files.js'
import type { Progress } from '../config/options.js'
import { type LocalContext, tryLock } from '../context.js'
import { entriesOf } from '../home/entries.js'
import { etcdBinaries, findBinary } from './binaries.js'
import { downloadVerified } from './download.js'
import { envtestArchiveBinaries, envtestArchiveDirectory, findEnvtestArchive } from './envtest/archive.js'
import type { Network } from './http-get.js'
import { releaseDirectory, type UpstreamBinary, type UpstreamRelease } from './release.js'
import { etcdFile, etcdVersionFor, kubernetesFile, type ReleaseFile, type Sources, sourcesOf } from './sources.js'
import { type BinaryTarget, executableName, thisTarget } from './target.js'
import { type Contents, install, unpack } from './unpack.js'
import { satisfies, stableVersions } from './version.js'

const lockPollMs = 200

/** Returns the newest stable release of a minor version of which the cache has all the binaries. */
export function newestCached(
  context: LocalContext,
  minor: string,
  binaries: readonly UpstreamBinary[],
  target?: BinaryTarget,
): string | undefined {
  return stableVersions(entriesOf(dirname(releaseDirectory(context.home, { version: minor, target }))))
    .filter((version) => satisfies(version, minor))
    .find((version) => binaries.every((binary) => findBinary(context, { version, target }, binary) !== undefined))
}

/** Downloads the binaries that the cache lacks. One command at a time downloads a release, and the others wait for it. */
export async function fillCache(
  context: LocalContext,
  release: UpstreamRelease,
  binaries: readonly UpstreamBinary[],
  network: Network,
  progress: Progress,
): Promise<void> {
  const isMissing = (binary: UpstreamBinary): boolean => findBinary(context, release, binary) === undefined
  if (!binaries.some(isMissing)) return
  const { version, target = thisTarget(context.platform) } = release
  const directory = releaseDirectory(context.home, release)
  await withDownloadLock(context, { directory, title: `Kubernetes ${version}` }, network, progress, async () => {
    if (binaries.some(isMissing)) progress.done(`Downloading Kubernetes ${version} to ${directory}`)
    for (const binary of binaries)
      if (isMissing(binary)) await downloadInto(directory, await downloadOf(binary, version, target, network), network, progress)
  })
}

/** Runs `act` once no other command is downloading to the directory. */
export async function withDownloadLock(
  { platform, clock }: LocalContext,
  { directory, title }: { readonly directory: string; readonly title: string },
  { signal }: Network,
  progress: Progress,
  act: () => Promise<void>,
): Promise<void> {
  const lock = join(directory, '.lock')
  makeDirectory(directory)
  if (!tryLock(lock, platform)) {
    progress.done(`Waiting for another command that is downloading ${title}`)
    while (!tryLock(lock, platform)) await clock.sleep(lockPollMs, signal)
  }
  try {
    await act()
  } finally {
    remove(lock)
  }
}

/** A binary, or an archive with its contents. */
export interface Download {
  readonly file: ReleaseFile
  readonly contents?: Contents
}

/** Downloads and verifies a file, and puts its binaries in a directory whose lock the caller holds. */
export async function downloadInto(directory: string, { file, contents }: Download, network: Network, progress: Progress): Promise<void> {
  const partial = join(directory, `.${file.name}.partial`)
  await downloadVerified(file, partial, network, progress)
  if (contents) await unpack(file, contents, partial)
  else install(partial, join(directory, file.name))
}

/** Returns the archive that has etcd and its tools. */
export function etcdDownload(sources: Sources, version: string, target: BinaryTarget): Download {
  const file = etcdFile(sources, version, target)
  const binaries = etcdBinaries.map((binary) => executableName(binary, target.os))
  return { file, contents: { prefix: file.name.replace(/\.(tar\.gz|zip)$/, ''), binaries } }
}

/** Returns the file that has a binary, and its contents if it is an archive. */
async function downloadOf(binary: UpstreamBinary, version: string, target: BinaryTarget, network: Network): Promise<Download> {
  if (target.os === 'darwin')
    return {
      file: await findEnvtestArchive(version, target, network),
      contents: { prefix: envtestArchiveDirectory, binaries: envtestArchiveBinaries },
    }
  const sources = sourcesOf(network.env)
  if (!etcdBinaries.includes(binary)) return { file: kubernetesFile(sources, version, target.architecture, binary) }
  return etcdDownload(sources, etcdVersionFor(version), target)
}
