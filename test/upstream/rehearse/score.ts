/** Compares predictions with observations. README.md states the rule. */
import { outcomes, type ScenarioResult, type WorkloadResult } from '../../../src/availability/rehearsal.js'
import { table } from '../../../src/base/table.js'
import type { BlockedPod } from './drain.js'
import { type Observed, workloadKey } from './history.js'

export interface Observation {
  readonly workloads: Readonly<Record<string, Observed>>
  readonly blockers: readonly BlockedPod[]
}

export interface Trial {
  readonly seed: number
  readonly prediction: Pick<ScenarioResult, 'type' | 'workloads'> & { readonly blockers: readonly BlockedPod[] }
  readonly observation: Observation
}

interface Pair {
  readonly label: string
  readonly predicted: WorkloadResult | undefined
  readonly observed: Observed
}

const requiredPercent = 98

function pairsOf({ seed, prediction, observation }: Trial): Pair[] {
  return Object.entries(observation.workloads).map(([key, observed]) => ({
    label: `seed ${seed}, ${key}`,
    predicted: prediction.workloads.find((workload) => workloadKey(workload) === key),
    observed,
  }))
}

const predictedOutcome = ({ predicted }: Pair): string => predicted?.outcome ?? 'missing'
const agreesStrictly = (pair: Pair): boolean => predictedOutcome(pair) === pair.observed.outcome
const isMissedOutage = (pair: Pair): boolean => pair.observed.outcome === 'down' && !agreesStrictly(pair)

function agrees({ predicted, observed }: Pair): boolean {
  if (!predicted || predicted.outcome === 'unknown') return false
  return [predicted.outcome, ...(predicted.possibleOutcomes ?? [])].includes(observed.outcome)
}

export function passes(trials: readonly Trial[]): boolean {
  const pairs = trials.flatMap(pairsOf)
  return pairs.length > 0 && 100 * pairs.filter(agrees).length >= requiredPercent * pairs.length && !pairs.some(isMissedOutage)
}

/** Replacement pods have random names, so drains are compared by their blocked nodes. */
const blockedNodes = (blockers: readonly BlockedPod[]): string => [...new Set(blockers.map(({ node }) => node))].sort().join(', ') || 'none'
const blockersAgree = ({ prediction, observation }: Trial): boolean =>
  blockedNodes(prediction.blockers) === blockedNodes(observation.blockers)

/** Returns one line for each wrong prediction. */
export function disagreements(trial: Trial): string[] {
  const { seed, prediction, observation } = trial
  const lines = pairsOf(trial)
    .filter((pair) => !agrees(pair) || isMissedOutage(pair))
    .map(
      (pair) =>
        `${pair.label}: predicted ${pair.predicted?.possibleOutcomes?.join(' or ') ?? predictedOutcome(pair)}, observed ${pair.observed.outcome}`,
    )
  if (blockersAgree(trial)) return lines
  return [
    ...lines,
    `seed ${seed}, blocked nodes: predicted ${blockedNodes(prediction.blockers)}, observed ${blockedNodes(observation.blockers)}`,
  ]
}

function confusionTable(pairs: readonly Pair[]): string {
  const columns = outcomes.filter((outcome) => outcome !== 'unknown')
  const count = (row: string, column: string): number =>
    pairs.filter((pair) => predictedOutcome(pair) === row && pair.observed.outcome === column).length
  const rows = [...outcomes, 'missing'].map((row) => [row, ...columns.map((column) => String(count(row, column)))])
  return table([['predicted \\ observed', ...columns], ...rows])
}

function durationErrors(pairs: readonly Pair[]): string {
  const errors = pairs
    .flatMap(({ predicted, observed }) =>
      observed.outcome === 'interrupted' && predicted?.interruptedSeconds !== undefined
        ? [predicted.interruptedSeconds - observed.interruptedSeconds]
        : [],
    )
    .sort((a, b) => a - b)
  if (errors.length === 0) return 'no interruption to compare'
  const median = errors.map(Math.abs).sort((a, b) => a - b)[Math.floor(errors.length / 2)]
  return `median absolute ${median?.toFixed(1)} s, from ${errors[0]?.toFixed(1)} to ${errors.at(-1)?.toFixed(1)} s (n = ${errors.length})`
}

function share<T>(items: readonly T[], test: (item: T) => boolean): string {
  const { length } = items.filter(test)
  return items.length === 0 ? 'none to compare' : `${length} of ${items.length} (${((100 * length) / items.length).toFixed(1)}%)`
}

export function summary(trials: readonly Trial[]): string {
  const pairs = trials.flatMap(pairsOf)
  const outages = pairs.filter(({ observed }) => observed.outcome === 'down')
  const drains = trials.filter(({ prediction }) => prediction.type === 'drain')
  return [
    confusionTable(pairs),
    '',
    `Agreement: ${share(pairs, agrees)}, required ${requiredPercent}%`,
    `Outages predicted as down: ${share(outages, agreesStrictly)}, required 100%`,
    `Strict agreement: ${share(pairs, agreesStrictly)}`,
    `With possibleOutcomes: ${share(pairs, ({ predicted }) => predicted?.possibleOutcomes !== undefined)}`,
    `Blocked drains: ${share(drains, ({ observation }) => observation.blockers.length > 0)}`,
    `Drains whose blocked nodes agree: ${share(drains, blockersAgree)}`,
    `Predicted minus observed interruptedSeconds: ${durationErrors(pairs)}`,
    ...trials.flatMap(disagreements),
  ].join('\n')
}
