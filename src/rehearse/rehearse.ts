/** Plays failures through on a copy of a cluster, with Quorate's own scheduler and controllers. */
import type { UnknownObject } from '../api/object.js'
import { type Outcome, type ProvenFix, type Rehearsal, type ScenarioResult, worseFirst } from '../availability/rehearsal.js'
import type { ClusterCopy } from '../copy/copy.js'
import { withPodSecurityVersion } from './admission/pod-security-version.js'
import { assumptionsOf } from './assumptions.js'
import { type Baseline, baselineOf } from './baseline.js'
import { type Route, routesOf, withExposure } from './explain/exposure.js'
import { withFailedNodes } from './failed-nodes.js'
import { proveFixes } from './fixes/prove.js'
import { declaredScalable } from './fixes/scalable.js'
import type { ForecastOptions } from './forecast/threshold.js'
import { playAtBothScales } from './minimum-scale.js'
import { checkNamespaces, onlyNamespaces } from './namespaces.js'
import { omissionsOf, withStoppedWorkloads } from './omissions.js'
import type { PlayOptions } from './play-scenarios.js'
import { type ScenarioRequest, scenariosOf } from './scenarios.js'
import { withAssumedNeeds } from './services/assumed-needs.js'
import { withCallers } from './services/callers.js'
import { withEntranceOutages } from './services/entrance-outages.js'
import { withExcludedNodes } from './services/excluded-nodes.js'
import { declaredNeeds } from './services/needs.js'
import { readinessCaveats, rejoinCaveats } from './services/new-pods.js'
import { withOutagesInAnyPlace } from './start/any-place.js'
import { placementCaveats } from './start/placement-rules.js'
import { withRebootedDaemons } from './upgrade/rebooted-daemons.js'
import { type VersionOptions, versionCheckOf } from './versions/check.js'

export interface RehearseOptions
  extends Partial<ScenarioRequest>,
    Pick<VersionOptions, 'to' | 'failOn'>,
    Pick<PlayOptions, 'confirmElsewhere'>,
    ForecastOptions {
  /** The objects to apply to the copy first. */
  readonly changes?: readonly UnknownObject[]
  /** The values of `--needs`. */
  readonly needs?: readonly string[] | undefined
  /** The values of `--scalable`. */
  readonly scalable?: readonly string[] | undefined
  /** The namespaces to report. Defaults to all. */
  readonly namespaces?: readonly string[] | undefined
  /** Defaults to false. */
  readonly provesFixes?: boolean
  /** Lifts the limit on the work of proofs. */
  readonly provesAtAnySize?: boolean | undefined
  /** The largest number of runs of one scenario. By default, it falls with the size of the cluster and the number of scenarios. */
  readonly runs?: number | undefined
  /**
   * Returns whether the result of a first look could pass, in whole or in part. The real controllers then play everything. By default,
   * they always do.
   */
  readonly couldPass?: (firstLook: Rehearsal) => boolean
  readonly onProgress?: (text: string) => void
}

type Origin = Required<Pick<ClusterCopy, 'source' | 'calls' | 'assumptions'>> &
  Pick<ClusterCopy, 'input'> & { readonly routes: readonly Route[] }

export async function rehearse(given: ClusterCopy, options: RehearseOptions): Promise<Rehearsal> {
  options.onProgress?.('Starting the copy')
  const copy = withFailedNodes(given)
  const { source, calls = [], assumptions = [], input } = copy
  const routes = routesOf(copy, options.changes)
  const withVersions = versionCheckOf(copy, options)
  const pinned = withPodSecurityVersion(copy, options)
  const origin = { source, calls, assumptions, input, routes }
  // Returning releases the copy, whose pods are much larger than those of the baseline.
  return rehearseFrom(await baselineOf(pinned.copy, pinned.changes, options), origin, withVersions, options)
}

async function rehearseFrom(
  baseline: Baseline,
  { source, calls, assumptions, input, routes }: Origin,
  withVersions: (rehearsal: Rehearsal) => Rehearsal,
  options: RehearseOptions,
): Promise<Rehearsal> {
  const { lose = [], drain = [], namespaces = [], provesFixes, provesAtAnySize, couldPass } = options
  const { start, rollouts } = baseline
  const { inventory } = start
  checkNamespaces(namespaces, inventory)
  const scenarios = scenariosOf({ ...options, lose, drain }, [...inventory.nodes.values()])
  const needs = declaredNeeds(options.needs ?? [], inventory)
  const scalable = declaredScalable(options.scalable ?? [], inventory)

  const rehearsalOf = (played: readonly ScenarioResult[], fixes: readonly ProvenFix[] = []): Rehearsal => {
    const ofClients = withEntranceOutages(withRebootedDaemons(played, scenarios, start), start, calls)
    const results = withCallers(withStoppedWorkloads(withAssumedNeeds(withOutagesInAnyPlace(ofClients, start)), rollouts), start, calls)
    return withVersions({
      source,
      nodes: inventory.nodes.size,
      pods: inventory.pods.length,
      scenarios: withExposure(withExcludedNodes(results, scenarios, start), start, routes)
        .map((result) => withoutFixTypes(onlyNamespaces(result, namespaces)))
        .toSorted(worseScenarioFirst),
      assumptions: [...assumptions, ...assumptionsOf(start, scenarios, played)],
      ...omissionsOf({ ...baseline, calls }, scenarios, namespaces, needs, results),
      passCaveats: [
        ...placementCaveats(inventory, start.replacements.source, namespaces),
        ...readinessCaveats(start, scenarios, namespaces),
        ...rejoinCaveats(start, namespaces),
      ],
      fixes,
      ...(input ? { input } : {}),
    })
  }
  const { runs, fullSimulation, forecastPodsMin, confirmElsewhere, onProgress } = options
  const needsConfirmation = (firstLook: readonly ScenarioResult[]): boolean => couldPass?.(rehearsalOf(firstLook)) ?? true
  const play: PlayOptions = { runs, fullSimulation, forecastPodsMin, needs, needsConfirmation, confirmElsewhere, onProgress }
  const results = await playAtBothScales(start, scenarios, play)
  if (!provesFixes) return rehearsalOf(results)
  const proven = await proveFixes({ start, scenarios, results, play, namespaces, scalable, provesAtAnySize })
  return rehearsalOf(proven.results, proven.fixes)
}

function withoutFixTypes(result: ScenarioResult): ScenarioResult {
  return { ...result, workloads: result.workloads.map((each) => (each.fixType ? { ...each, fixType: undefined } : each)) }
}

function worseScenarioFirst(a: ScenarioResult, b: ScenarioResult): number {
  return worseFirst(worstOutcome(a), worstOutcome(b)) || b.nodes.length - a.nodes.length
}

/** Returns the worst outcome of a scenario. A blocked drain needs someone to act, as an outage does. */
function worstOutcome({ controlPlane, workloads, blockers }: ScenarioResult): Outcome {
  if (blockers.length > 0) return 'down'
  const ofWorkloads = workloads[0]?.outcome ?? 'unaffected'
  // The control plane of a managed cluster is always unknown.
  return controlPlane.outcome !== 'unknown' && worseFirst(controlPlane.outcome, ofWorkloads) < 0 ? controlPlane.outcome : ofWorkloads
}
