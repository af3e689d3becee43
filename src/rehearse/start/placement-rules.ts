/** Reads the rules that keep the replicas of a manifest apart, and words what a result owes to them. */
import type { Pod } from '../../api/types/core-v1.js'
import { hostnameLabel } from '../../api/well-known.js'
import { isRequiredSpread, selectsOwnPod } from '../fit.js'
import { type Inventory, nodeNameOf, type Workload } from '../inventory.js'
import { isInNamespaces } from '../namespaces.js'
import { zoneOf } from '../node-labels.js'
import { someOf } from '../phrases.js'

interface Rule {
  readonly topologyKey: string
  readonly isRequired: boolean
}

const namesMax = 5

/** Returns whether the source has pods of the workload. Otherwise the rehearsal has to place them. */
export function hasPlacement(id: string, source: Inventory): boolean {
  return Boolean(source.workloads.get(id)?.pods.length)
}

/** Returns the spread constraints and anti-affinities that select the pod itself. Any other has no effect on its replicas. */
function rulesOf(pod: Pod): Rule[] {
  const { spec } = pod
  const { requiredDuringSchedulingIgnoredDuringExecution: required = [], preferredDuringSchedulingIgnoredDuringExecution: preferred = [] } =
    spec?.affinity?.podAntiAffinity ?? {}
  return [
    ...(spec?.topologySpreadConstraints ?? []).map((constraint) => ({ ...constraint, isRequired: isRequiredSpread(constraint) })),
    ...required.map((term) => ({ ...term, isRequired: true })),
    ...preferred.map(({ podAffinityTerm }) => ({ ...podAffinityTerm, isRequired: false })),
  ].filter((rule) => selectsOwnPod(rule, pod))
}

function isZonal({ topologyKey }: Rule): boolean {
  return topologyKey !== hostnameLabel
}

/** Returns a sentence if the replicas of a manifest were lost together for lack of a rule. */
export function missingRuleOf({ id, kind, pods }: Workload, source: Inventory): string | undefined {
  const [pod, other] = pods
  if (!pod || !other || kind === 'DaemonSet' || hasPlacement(id, source)) return undefined
  const rules = rulesOf(pod)
  if (rules.length === 0 && pod.spec?.topologySpreadConstraints?.length)
    return 'The labelSelector of its topology spread constraint does not match its pods, so they can start together.'
  if (rules.length === 0) return 'No topology spread constraint or pod anti-affinity keeps them apart, so they can start together.'
  return rules.some(isZonal) ? undefined : 'Its rules keep them on different nodes, but not in different zones.'
}

/** Returns the sentences about the replicas of manifests that start apart without a rule that guarantees it. */
export function placementCaveats(inventory: Inventory, source: Inventory, namespaces: readonly string[]): string[] {
  const preferring: string[] = []
  const withoutRule: string[] = []
  for (const { id, kind, namespace, pods } of inventory.workloads.values()) {
    const nodes = new Set(pods.flatMap((pod) => inventory.nodes.get(nodeNameOf(pod)) ?? []))
    if (!pods[0] || nodes.size < 2 || kind === 'DaemonSet' || hasPlacement(id, source) || !isInNamespaces(namespace, namespaces)) continue
    const spansZones = new Set([...nodes].map(zoneOf)).size > 1
    const all = rulesOf(pods[0])
    const rules = spansZones ? all.filter(isZonal) : all
    if (rules.length === 0) withoutRule.push(id)
    const deciding = rules.length > 0 ? rules : all
    if (deciding.length > 0 && !deciding.some(({ isRequired }) => isRequired)) preferring.push(id)
  }
  return [
    preferring.length > 0 && `The pass rests on preferred rules, which the scheduler can override, for ${someOf(preferring, namesMax)}.`,
    withoutRule.length > 0 &&
      `No rule spreads ${someOf(withoutRule, namesMax)} over zones, so a zone with more nodes could get all replicas.`,
  ].filter((sentence) => sentence !== false)
}
