/** The result of `quorate rehearse`, as `-o json` prints it and the dashboard shows it. Times are in seconds since a scenario began. */

/** From the best to the worst. */
export const outcomes = ['unaffected', 'degraded', 'unknown', 'interrupted', 'down'] as const

export type Outcome = (typeof outcomes)[number]

export interface Rehearsal {
  readonly source: string
  readonly nodes: number
  readonly pods: number
  /** The worst scenario comes first. */
  readonly scenarios: readonly ScenarioResult[]
  /** The timings and other conditions on which all results depend, as sentences. */
  readonly assumptions: readonly string[]
  /** The objects that the source lacks or that could not be loaded, as sentences. */
  readonly gaps: readonly string[]
}

export interface ScenarioResult {
  /** For example, "lose zone=zone-a". */
  readonly name: string
  readonly type: 'lose' | 'drain'
  readonly nodes: readonly string[]
  /** The number of times that it was simulated, each with other ties. */
  readonly runs: number
  /** The time until the last change of a pod or node. */
  readonly simulatedSeconds: number
  readonly controlPlane: { readonly outcome: Outcome; readonly reason: string; readonly fix?: string }
  /** The outages of the cluster's DNS and of fail-closed webhooks, as sentences. */
  readonly effects: readonly string[]
  /** Every workload of the cluster. The worst comes first. */
  readonly workloads: readonly WorkloadResult[]
  /** The pods that keep a drain from finishing. */
  readonly blockers: readonly Blocker[]
}

export interface WorkloadResult {
  readonly kind: string
  readonly namespace: string
  readonly name: string
  /** If ties decide, this is the worst of `possibleOutcomes`. */
  readonly outcome: Outcome
  /** Present only if the scheduler's ties, or the order in which pods reach it, decide between several outcomes. */
  readonly possibleOutcomes?: readonly Outcome[] | undefined
  /** The number of ready replicas: first before the scenario, and then after each change. Absent for an unaffected workload. */
  readonly timeline?: readonly ReadyCount[] | undefined
  /** The total time for which an interrupted workload has no ready replica. */
  readonly interruptedSeconds?: number | undefined
  readonly reason?: string | undefined
  readonly fix?: string | undefined
  /** Names something outside the rehearsal that could change the outcome, such as a node autoscaler. */
  readonly condition?: string | undefined
}

export interface ReadyCount {
  readonly seconds: number
  readonly ready: number
}

export interface Blocker {
  readonly node: string
  /** NAMESPACE/NAME. */
  readonly pod: string
  /** NAMESPACE/NAME of each PodDisruptionBudget that selects the pod. */
  readonly budgets: readonly string[]
  readonly reason: string
  readonly fix: string
}

/** Sorts the worse outcome first. */
export function worseFirst(a: Outcome, b: Outcome): number {
  return outcomes.indexOf(b) - outcomes.indexOf(a)
}
