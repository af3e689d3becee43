/** Gets the Kubernetes release that the tag of a node image names, for a user who has not chosen a distribution. */
import { kubernetesVersion } from '../../api/version.js'
import { QuorateError } from '../../base/errors.js'
import type { LocalContext } from '../../local/context.js'
import { checkLabRelease, type LabMachine } from '../../local/linux/upstream-needs.js'
import { binariesFor } from '../../local/upstream/binaries.js'
import { newestCached } from '../../local/upstream/cache.js'
import { type ObtainOptions, obtainRelease } from '../../local/upstream/obtain.js'
import type { UpstreamRelease } from '../../local/upstream/release.js'
import { foreignTarget } from '../../local/upstream/target.js'
import { checkSupported, minorOf, satisfies } from '../../local/upstream/version.js'

export interface ImageRelease {
  /** The upstream version to run, or undefined for Quorate's own components. */
  readonly version?: string | undefined
  /** The reason why that is not the image's version. */
  readonly obstacle?: string
}

/** Downloads the release. If that fails, a cached release of the same minor version is the next best. `machine` is set for a lab. */
export async function obtainImageRelease(
  context: LocalContext,
  version: string,
  machine: LabMachine | undefined,
  options: ObtainOptions,
): Promise<ImageRelease> {
  const binaries = machine ? binariesFor.lab : binariesFor.processes
  const target = foreignTarget(context.platform, machine?.target)
  try {
    checkSupported(version, 'the node image')
    if (machine) checkLabRelease(version, machine)
    await obtainRelease(context, { version, target }, binaries, options)
    return { version }
  } catch (error) {
    if (!(error instanceof QuorateError) || error.code === 'Interrupted') throw error
    const cached = error.code === 'DownloadFailed' ? newestCached(context, `v1.${minorOf(version)}`, binaries, target) : undefined
    return { version: cached, obstacle: error.message }
  }
}

/** Adds a next step to the error of a cluster that runs an upstream release only because of its node image. */
export function withDistributionHint(error: unknown): unknown {
  if (!(error instanceof QuorateError) || error.code === 'Interrupted') return error
  const hint =
    "The node image selected upstream Kubernetes. To create clusters with Quorate's components, set QUORATE_DISTRIBUTION=quorate."
  return new QuorateError(error.code, error.message, { remedy: error.remedy ? `${error.remedy}\n${hint}` : hint, cause: error })
}

export interface VersionReport {
  readonly isWarning: boolean
  readonly text: string
}

/** Returns the last line of `create cluster`. `wanted` is undefined if the image's tag is not a version. */
export function versionReport(wanted: string | undefined, upstream: UpstreamRelease | undefined, isLab: boolean): VersionReport {
  const version = upstream?.version ?? kubernetesVersion
  const upstreamParts = isLab ? "upstream's components" : "upstream's control plane with Quorate's kubelet"
  const running = `Kubernetes ${version} (${upstream ? upstreamParts : "Quorate's components"})`
  if (wanted !== undefined && satisfies(version, wanted)) return { isWarning: false, text: `The cluster runs ${running}.` }
  return { isWarning: true, text: `Warning: the cluster runs ${running}, not the node image's ${wanted ?? 'build'}.` }
}
