/** Reads the kind configuration that --config names, and plans a new or existing cluster from it. */
import { messageOf, QuorateError } from '../../base/errors.js'
import { readStandardInput, readTextFile } from '../../base/node/text-file.js'
import type { Runtime } from '../../local/capabilities.js'
import type { LocalCluster } from '../../local/cluster.js'
import { type KindConfig, parseKindConfig } from '../../local/config/kind/config-file.js'
import { kubeadmVersionOfImage } from '../../local/config/kind/node-image.js'
import { type KindPlan, planKindCluster } from '../../local/config/kind/plan.js'
import { replanKindCluster } from '../../local/config/kind/replan.js'
import type { ReviewOptions } from '../../local/config/kind/review.js'

export interface KindFile {
  readonly config: KindConfig
  readonly source: string
  /** The node image that replaces those of the file. */
  readonly image?: string | undefined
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
  { config, source, image }: KindFile,
  runtime: Runtime,
  options: ReviewOptions,
  upstreamVersion: string | undefined,
  existing: LocalCluster | undefined,
): Promise<KindPlan> {
  const planBy = (changes: ReviewOptions): Promise<KindPlan> =>
    planKindCluster(config, runtime, source, upstreamVersion, { ...options, kubeadmVersion: kubeadmVersionOfImage(image), ...changes })
  if (!existing) return planBy({ isNew: true })
  const [controlPlanes, workers] = [new Set(existing.controlPlanes), new Set(existing.workers)]
  return replanKindCluster(planBy, {
    settings: existing.state.settings,
    controlPlanes: existing.nodes.filter(({ name }) => controlPlanes.has(name)),
    workers: existing.nodes.filter(({ name }) => workers.has(name)),
    realNode: existing.nodes.find(({ name }) => !controlPlanes.has(name) && !workers.has(name)),
  })
}
