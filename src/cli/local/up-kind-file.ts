/** Reads the kind configuration that --config names, and plans a new or existing cluster from it. */
import { kubernetesVersion } from '../../api/version.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { readStandardInput, readTextFile } from '../../base/node/text-file.js'
import type { Runtime } from '../../local/capabilities.js'
import type { LocalCluster } from '../../local/cluster.js'
import { type KindConfig, parseKindConfig } from '../../local/config/kind/config-file.js'
import { firstImage } from '../../local/config/kind/node-image.js'
import { type KindPlan, planKindCluster } from '../../local/config/kind/plan.js'
import { replanKindCluster } from '../../local/config/kind/replan.js'
import type { ReviewOptions } from '../../local/config/kind/review.js'
import { isDistributionChosen } from '../../local/upstream/choice.js'
import { imageVersion } from '../../local/upstream/version.js'
import type { UpFlags } from './up-flags.js'

export interface KindFile {
  readonly config: KindConfig
  readonly source: string
}

const configMaxBytes = 2 ** 20

/** `path` may be - for standard input. */
export function readKindFile(path: string): KindFile {
  const source = path === '-' ? 'standard input' : path
  try {
    return { source, config: parseKindConfig(path === '-' ? readStandardInput() : readTextFile(path, configMaxBytes), source) }
  } catch (error) {
    if (error instanceof QuorateError) throw error
    throw new QuorateError('FileUnreadable', `--config: cannot read ${source}: ${messageOf(error)}`, {
      remedy: 'Specify the path of a kind configuration file.',
    })
  }
}

export async function planFile(
  { config, source }: KindFile,
  runtime: Runtime,
  options: ReviewOptions,
  upstreamVersion: string | undefined,
  existing: LocalCluster | undefined,
): Promise<KindPlan> {
  const planBy = (changes: ReviewOptions): Promise<KindPlan> =>
    planKindCluster(config, runtime, source, upstreamVersion, { ...options, ...changes })
  if (!existing) return planBy({ isNew: true })
  const [controlPlanes, workers] = [new Set(existing.controlPlanes), new Set(existing.workers)]
  return replanKindCluster(planBy, {
    settings: existing.state.settings,
    controlPlanes: existing.nodes.filter(({ name }) => controlPlanes.has(name)),
    workers: existing.nodes.filter(({ name }) => workers.has(name)),
    realNode: existing.nodes.find(({ name }) => !controlPlanes.has(name) && !workers.has(name)),
  })
}

/** These errors can mean that the release of a node image is too old, is unavailable, or cannot run on this machine. */
const releaseErrors = new Set(['BadUsage', 'DownloadFailed', 'RuntimeMissing', 'NotSupported'])

/** Adds a next step to the error of a cluster that runs an upstream release only because of its node image. */
export function withImageHint(error: unknown, flags: UpFlags, file: KindFile | undefined): unknown {
  if (!(error instanceof QuorateError) || !releaseErrors.has(error.code)) return error
  const version = imageVersion(flags.image || (file && firstImage(file.config)) || '')
  if (version === undefined || needsOwnComponents(flags) || isDistributionChosen(flags, process.env)) return error
  const hint =
    `The node image selects Kubernetes ${version}. To run Quorate's Kubernetes ${kubernetesVersion} instead, ` +
    'pass --distribution quorate or set QUORATE_DISTRIBUTION=quorate.'
  return new QuorateError(error.code, error.message, { remedy: error.remedy ? `${error.remedy}\n${hint}` : hint, cause: error })
}

/** Returns the flag that chooses Quorate's components, whichever version a node image names. */
export function needsOwnComponents({ controlPlane, isControlPlaneImplied, permissive }: UpFlags): string | undefined {
  if (controlPlane === 'compact' && !isControlPlaneImplied) return '--control-plane compact'
  return permissive ? '--permissive' : undefined
}
