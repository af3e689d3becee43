/** The result of `quorate rehearse`, as `-o json` prints it and the dashboard shows it. Times are in seconds since a scenario began. */
import type { UnknownObject } from '../api/object.js'
import type { InputAccount } from '../base/input-account.js'
import type { Warning } from '../base/warning.js'
import type { VersionCheck } from './version-check.js'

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
  /** The objects that the source lacks or that could not be loaded, as sentences. Those of the omissions come first. */
  readonly gaps: readonly string[]
  /** The gaps that are no omissions. */
  readonly warnings: readonly Warning[]
  /** The parts of the input that were not rehearsed. A rehearsal with an omission does not pass. */
  readonly omissions: readonly Omission[]
  /** The sentences about the things on which a pass rests without a guarantee, such as a preferred rule. */
  readonly passCaveats?: readonly string[]
  /** The changes that removed a failure on the copy, and caused no new one. */
  readonly fixes: readonly ProvenFix[]
  /** Present if a scenario is an upgrade. */
  readonly versions?: VersionCheck | undefined
  /** The account of the source, if it consists of files. */
  readonly input?: InputAccount | undefined
}

export interface Omission {
  /** Names the object or file, such as "Deployment shop/web". It is the same in every run. */
  readonly subject: string
  /** Undefined if the omission can concern any namespace. */
  readonly namespace?: string | undefined
  readonly message: string
}

export interface ProvenFix {
  /** Unique in a rehearsal, and safe as the stem of a file name. */
  readonly id: string
  readonly description: string
  /** The requirements on the application, as sentences. Applications do not run in a copy, so the proof does not cover them. */
  readonly unproven: readonly string[]
  /** Strategic merge patches of existing objects, each with its apiVersion, kind, namespace and name. */
  readonly patches: readonly UnknownObject[]
  /** The manifests of new objects. */
  readonly resources: readonly UnknownObject[]
}

/** The advice for a failure. */
export interface Advice {
  /** The sentences also name any part that was not proven. */
  readonly fix?: string | undefined
  /** The ID of the entry in `fixes`. Undefined if the advice was not proven. */
  readonly fixId?: string | undefined
}

export interface ScenarioResult {
  /** For example, "lose zone=zone-a". */
  readonly name: string
  /** An upgrade is a drain that has `upgrade`. */
  readonly type: 'lose' | 'drain'
  readonly upgrade?: UpgradeResult | undefined
  readonly nodes: readonly string[]
  /** The number of times that it was simulated, each with other ties. It is 1 if no workload was simulated. */
  readonly runs: number
  /** The number of workloads whose outcome comes from those runs. The others were calculated, which only a failed rehearsal does. */
  readonly simulatedWorkloads: number
  /** True if the real controllers ran every workload, in all the runs that a pass needs. */
  readonly isConfirmed?: boolean | undefined
  /** The name of an equal scenario that was simulated in place of this one. */
  readonly equalTo?: string | undefined
  /** True if it was simulated in only one run, so that other ties could give another outcome. */
  readonly canVary?: boolean | undefined
  /** The time until the last change of a pod or node. */
  readonly simulatedSeconds: number
  readonly controlPlane: { readonly outcome: Outcome; readonly reason: string; readonly fix?: string }
  /** The effects on the cluster's DNS, on webhooks and on load balancers, as sentences. */
  readonly effects: readonly string[]
  /** Every workload of the cluster. The worst comes first. */
  readonly workloads: readonly WorkloadResult[]
  /** The pods that keep a drain from finishing. */
  readonly blockers: readonly Blocker[]
}

export interface UpgradeResult {
  /** The name of the rules that applied, such as "gke", or "eks,karpenter" in a mixed cluster. */
  readonly provider: string
  /** The time until the upgrade ends or stops. */
  readonly seconds: number
  readonly upgradedNodes: number
  /** The node at which the upgrade fails or waits without end. */
  readonly stoppedAt?: string | undefined
  /** NAMESPACE/NAME of the pods that the provider removes although their eviction is blocked. */
  readonly forcedPods: readonly string[]
  /** States all of that in sentences. */
  readonly summary: string
}

export interface WorkloadResult extends Advice {
  readonly kind: string
  readonly namespace: string
  readonly name: string
  /** If ties decide, this is the worst of `possibleOutcomes`. */
  readonly outcome: Outcome
  /** Present only if the scheduler's ties, or the order in which pods reach it, decide between several outcomes. */
  readonly possibleOutcomes?: readonly Outcome[] | undefined
  /** The number of ready replicas: first before the scenario, and then after each change. Absent for an unaffected workload. */
  readonly timeline?: readonly ReadyCount[] | undefined
  /** The replicas of the workload's service, which decide the outcome. Absent for an unaffected workload. */
  readonly replicas?: ReplicaCounts | undefined
  /** The workloads whose settings name its Service, such as "Deployment shop/web". Present only if it is interrupted or down. */
  readonly callers?: readonly string[] | undefined
  /** NAMESPACE/NAME of the Services that select its pods. Present only if it is interrupted or down. */
  readonly services?: readonly string[] | undefined
  /** The ways in which external clients or the whole cluster depend on it, such as "Ingress shop/web". Present only in an outage. */
  readonly entryPoints?: readonly string[] | undefined
  /** The total time for which an interrupted service has fewer ready replicas than it needs. */
  readonly interruptedSeconds?: number | undefined
  readonly reason?: string | undefined
  /** Present if the advice is about replicas, their spread or their budget. Only proofs use it, and the result omits it. */
  readonly fixType?: 'redundancy' | undefined
  /** Names something outside the rehearsal that could change the outcome, such as a node autoscaler. */
  readonly condition?: string | undefined
}

export interface ReplicaCounts {
  /** NAMESPACE/NAME of the Service, if several workloads are counted together, or only one pod of a workload. */
  readonly service?: string | undefined
  readonly total: number
  /** The smallest number of ready replicas at any time. */
  readonly fewest: number
  /** The number of ready replicas at the end. */
  readonly remaining: number
  readonly needed: number
  /** The origin of `needed`. The reason states it in words. With `peers`, the real need is unknown, and can be higher. */
  readonly rule: 'any-replica' | 'quorum-system' | 'majority-budget' | 'minority-budget' | 'peers' | 'declared'
}

export interface ReadyCount {
  readonly seconds: number
  readonly ready: number
}

export interface Blocker extends Advice {
  readonly node: string
  /** The pod's workload, such as "Deployment shop/web". */
  readonly workload: string
  /** NAMESPACE/NAME. Empty if the node itself blocks an upgrade, and `workload` then names the node. */
  readonly pod: string
  /** NAMESPACE/NAME of each PodDisruptionBudget that selects the pod. */
  readonly budgets: readonly string[]
  readonly reason: string
  readonly fix: string
}

export function isOutage(outcome: Outcome): boolean {
  return outcome === 'interrupted' || outcome === 'down'
}

/** Sorts the worse outcome first. */
export function worseFirst(a: Outcome, b: Outcome): number {
  return outcomes.indexOf(b) - outcomes.indexOf(a)
}
