/** Applies manifests to a simulation, and lets it come to rest in the worst state that they allow. */
import type { UnknownObject } from '../../api/object.js'
import type { Gap } from '../../copy/copy.js'
import { applyManifests } from '../../copy/seed/apply.js'
import { podSpecOf } from '../../copy/seed/templates.js'
import { isWebhookConfiguration } from '../explain/shared-services.js'
import type { PodController } from '../inventory.js'
import type { Simulation } from '../play/simulation.js'
import { applyAutoscalerLimits } from './autoscaler-limits.js'
import { reinstallIfMoved } from './reinstall.js'
import { startScheduledRuns } from './scheduled-runs.js'
import { worstPlacement } from './worst-placement.js'

/** A controller creates all pods of a new workload within this time. */
const creationMs = 2_000

/** Returns the rejected manifests. Webhooks come last, because one that fails closed would keep its own server from starting. */
export async function install(simulation: Simulation, manifests: readonly UnknownObject[]): Promise<Gap[]> {
  const { client, inventory } = simulation
  const [webhooks, others] = [manifests.filter(isWebhookConfiguration), manifests.filter((each) => !isWebhookConfiguration(each))]
  simulation.shortlist = worstPlacement(simulation, others)
  // Workloads take turns. Otherwise the first replicas of all would fill a node, and spread the later ones.
  const onApplied = async (manifest: UnknownObject): Promise<void> => {
    if (!podSpecOf(manifest)) return
    await reinstallIfMoved(simulation, manifest)
    await simulation.advance(creationMs)
  }
  const rejected = await applyManifests(client, others.toSorted(constrainedFirst), { onApplied })
  rejected.push(...(await applyAutoscalerLimits(client, others)))
  if (others.length > 0) simulation.allowPausesOf(longestRolloutPauseMs([...inventory.objects, ...others]))
  await simulation.advanceUntilRest()
  if (await startScheduledRuns(client, others)) await simulation.advanceUntilRest()
  return [...rejected, ...(await applyManifests(client, webhooks))]
}

/** Replicas that could run anywhere must not fill a node that another pod needs. */
function constrainedFirst(a: UnknownObject, b: UnknownObject): number {
  const rankOf = (manifest: UnknownObject): number => {
    if (manifest.kind === 'DaemonSet') return 0
    const { affinity, topologySpreadConstraints, nodeSelector, containers } = podSpecOf(manifest) ?? {}
    // A manifest has not been validated yet, so its lists can have empty entries.
    const hasHostPort = containers?.some((container) => container?.ports?.some((port) => port?.hostPort))
    return affinity || topologySpreadConstraints || nodeSelector || hasHostPort ? 1 : 2
  }
  return rankOf(a) - rankOf(b)
}

function longestRolloutPauseMs(objects: readonly PodController[]): number {
  return objects.reduce((longest, { spec }) => Math.max(longest, 1000 * (spec?.minReadySeconds ?? 0)), 0)
}
