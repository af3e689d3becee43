/** The data that the dashboard's server sends to its page. It is not a public interface. Times are milliseconds since the Unix epoch. */
import type { Rehearsal, ScenarioResult, WorkloadResult } from '../availability/rehearsal.js'
import type { Tolerance, ToleranceInput } from '../availability/tolerance.js'

/** The response to a page's poll. The first has everything, and each later one has only the changes. */
export interface Update {
  /** The page passes it in its next poll. */
  readonly version: number
  readonly nowMs: number
  readonly isFirst: boolean
  readonly overview: Partial<Overview>
  readonly nodes: readonly NodeView[]
  readonly removedNodes: readonly string[]
}

export interface Overview {
  readonly cluster: ClusterView
  readonly api: ApiView
  readonly margin: MarginView
  readonly entry: EntryView
  readonly components: readonly ComponentView[]
  readonly store: StoreView
  readonly processes: readonly ProcessView[]
  readonly leases: readonly LeaseView[]
  readonly unscheduled: UnscheduledView
  /** One sentence for each thing that the dashboard cannot see. */
  readonly blindSpots: readonly string[]
  /** The newest failover comes first. */
  readonly failovers: readonly Failover[]
  readonly probes: readonly ProbeSample[]
  readonly doctor: DoctorView
  readonly drill: DrillView
  /** The controls that are running, or that have reported a problem. */
  readonly controls: readonly ControlView[]
  /** The latest rehearsal. */
  readonly rehearsal: RehearsalRun | null
}

/** An object that can be selected: a Kubernetes object, a "Zone", a "Process", or a "Component" named COMPONENT/NODE. */
export interface Subject {
  readonly kind: string
  readonly namespace: string
  readonly name: string
}

export interface ClusterView {
  readonly name: string
  /** "local" and "lab" are clusters of `quorate up`. Any other cluster is read-only. */
  readonly kind: 'local' | 'lab' | 'other'
  readonly canPartition?: boolean
  readonly canPauseProcesses?: boolean
  readonly server: string
}

export interface ApiView {
  readonly state: 'connecting' | 'available' | 'down'
  readonly sinceMs: number
  readonly error?: string
}

export interface MarginView {
  readonly level: 'tolerant' | 'exhausted' | 'down' | 'unknown'
  readonly sentence: string
  readonly tolerance?: Tolerance
}

export interface EntryView {
  readonly kind: 'balancer' | 'virtual-ip' | 'endpoint'
  /** The process through which this machine reaches a local cluster. */
  readonly process?: string
  /** The nodes that receive new connections, if that is known. */
  readonly routed?: readonly string[]
}

export type Power = 'on' | 'off' | 'paused'

export interface ProcessView {
  readonly name: string
  readonly power: Power
}

export interface NodeView {
  readonly name: string
  readonly role: 'control-plane' | 'worker' | 'etcd'
  /** '' if the node has no zone. */
  readonly zone: string
  /** Known only for a local cluster. */
  readonly power?: Power
  /** Set while the node is isolated. Nodes with the same number reach each other. */
  readonly partition?: number
  /** Undefined if the API has not reported the node. */
  readonly isReady?: boolean
  /** Set if the node is still Ready, but has missed several heartbeats. */
  readonly isSilent?: true
  readonly isCordoned?: true
  readonly pods: number
  readonly readyPods: number
  /** Some of the pods, on a small cluster. */
  readonly podSample?: readonly PodView[]
}

export interface PodView {
  readonly namespace: string
  readonly name: string
  readonly state: string
  readonly isReady: boolean
}

/** The pods that have no node. */
export interface UnscheduledView {
  readonly count: number
  readonly sample: readonly PodView[]
}

export interface ComponentView {
  readonly name: string
  readonly node: string
  readonly state: string
  readonly ready: boolean
  readonly restarts: number
  readonly message?: string
}

export interface StoreView {
  readonly kind: ToleranceInput['storeKind']
  /** Empty if the store is not visible. */
  readonly members: readonly MemberView[]
  /** Describes several etcd clusters that run at the same time, as a clause. */
  readonly split?: string | undefined
  /** Describes the active alarms, as a clause. */
  readonly alarms?: string | undefined
}

export interface MemberView {
  readonly name: string
  /** "member" means that it is healthy, but its role is not visible. */
  readonly role: 'leader' | 'follower' | 'leaderless' | 'isolated' | 'member' | 'down' | 'learner' | 'outsider' | 'replaced'
  readonly isHealthy: boolean
  /** Only voters count toward the quorum. */
  readonly isVoter: boolean
  readonly term?: number
  /** The number of Raft entries by which it is behind the leader. */
  readonly lag?: number
}

export interface LeaseView {
  readonly name: string
  /** The holder's identity, or '' if the Lease has been released. */
  readonly holder: string
  readonly node?: string
  readonly renewedAtMs: number
  readonly durationMs: number
}

export interface Failover {
  readonly id: number
  readonly title: string
  readonly startMs: number
  readonly endMs?: number
  readonly steps: readonly Step[]
  readonly requests: RequestSummary
}

export interface Step {
  readonly id: string
  readonly kind: 'failure' | 'outage' | 'reaction' | 'recovery'
  readonly title: string
  readonly phase: 'upcoming' | 'running' | 'done' | 'skipped'
  readonly detail?: string
  readonly startMs?: number
  readonly endMs?: number
  /** The time at which a running step's timeout ends. */
  readonly dueAtMs?: number
  readonly setting?: Setting
}

/** The flag that controls how long a step takes. */
export interface Setting {
  readonly component: string
  readonly flag: string
  readonly value: string
  /** Set if the component's command line is not visible, so that the value is only the default. */
  readonly isAssumed?: true
}

export interface RequestSummary {
  readonly total: number
  readonly failed: number
  readonly slowestMs: number
  /** The periods in which requests failed or were slow. */
  readonly troubles: readonly { readonly startMs: number; readonly endMs: number; readonly hasFailed: boolean }[]
}

export interface ProbeSample {
  readonly atMs: number
  readonly tookMs: number
  readonly outcome: 'ok' | 'slow' | 'failed'
  readonly error?: string
}

export interface DoctorView {
  /** The doctor is hidden during a drill. */
  readonly state: 'idle' | 'running' | 'hidden'
  readonly report?: DoctorReport
  readonly error?: string
}

export interface DoctorReport {
  readonly atMs: number
  readonly verdict: 'healthy' | 'unhealthy' | 'inconclusive'
  readonly checked: number
  readonly notChecked: readonly { readonly check: string; readonly why: string }[]
  readonly findings: readonly FindingView[]
}

export interface FindingView {
  readonly cause: string
  readonly isRisk: boolean
  readonly isLikely: boolean
  /** The objects that the finding concerns. */
  readonly about: readonly Subject[]
  /** The nodes on which its pods and components run. */
  readonly nodes: readonly string[]
  readonly evidence: readonly string[]
  readonly advice: string
  readonly commands: readonly string[]
}

/** The drill state in the cluster's directory, which the page shares with the terminal. */
export interface DrillState {
  readonly running?: RunningDrill
  /** An exam is taken in the terminal, so the page only shows its task. */
  readonly isExam?: true
}

export interface DrillView extends DrillState {
  /** The action that a page has started, until it finishes. */
  readonly pending?: DrillVerb
  /** The result of the last action, until a drill starts or ends in another way. */
  readonly outcome?: DrillOutcome
  readonly error?: string
}

export interface DrillSummary {
  readonly id: string
  readonly title: string
  readonly area: string
  readonly level: number
}

export interface DrillChoice extends DrillSummary {
  readonly isDone: boolean
}

export interface RunningDrill extends DrillSummary {
  readonly task: string
  readonly namespace?: string
  readonly filesDirectory?: string
  readonly startedAtMs: number
  /** The hints that the user has asked for. */
  readonly hints: readonly string[]
  readonly hintsLeft: number
}

/** The result of a drill action. A drill that has ended has a solution, and a failed check has problems. */
export interface DrillOutcome {
  readonly problems?: readonly string[]
  readonly fixedInMs?: number
  readonly solution?: { readonly fault: string; readonly diagnosis: readonly SolutionStep[]; readonly fix: readonly SolutionStep[] }
}

export interface SolutionStep {
  /** A "template" is a command with a placeholder, so it cannot run as it is. */
  readonly kind: 'command' | 'template' | 'prose'
  readonly text: string
}

export const drillVerbs = ['start', 'hint', 'check', 'end'] as const
export type DrillVerb = (typeof drillVerbs)[number]

export const controlVerbs = ['kill', 'stop', 'start', 'pause', 'resume', 'partition', 'heal'] as const
export type ControlVerb = (typeof controlVerbs)[number]

export interface ControlView {
  readonly subject: Subject
  /** Undefined while the control is running. */
  readonly problem?: { readonly atMs: number; readonly text: string }
}

export interface Details {
  /** False if the object is of a kind that the dashboard watches, and does not exist. */
  readonly exists: boolean
  readonly facts: readonly (readonly [label: string, value: string])[]
  /** The first pods of a node. Those that are not ready come first. */
  readonly pods?: readonly PodView[]
  readonly containers?: readonly string[]
  /** The effects of losing a node or zone. Undefined if it is already lost. */
  readonly prediction?: readonly PredictionGroup[]
}

export interface PredictionGroup {
  readonly title: string
  readonly lines: readonly PredictionLine[]
  /** The number of additional lines that are left out. */
  readonly more: number
}

export interface PredictionLine {
  readonly tone: 'good' | 'warning' | 'bad' | 'unknown'
  /** The name with which the sentence starts. */
  readonly name?: string
  readonly text: string
}

/** A rehearsal is running until it has a result or an error. */
export interface RehearsalRun {
  readonly subject: Subject
  readonly startedAtMs: number
  readonly result?: RehearsalView
  readonly error?: string
  /** Set once a node has failed or recovered since the start. */
  readonly isOutdated?: true
}

export interface RehearsalView
  extends Pick<Rehearsal, 'assumptions' | 'gaps'>,
    Pick<ScenarioResult, 'controlPlane' | 'effects' | 'simulatedSeconds'> {
  /** The messages about the parts of the cluster that were not rehearsed. `gaps` has them too. */
  readonly omissions: readonly string[]
  /** The worst of the affected workloads. */
  readonly workloads: readonly WorkloadResult[]
  readonly affected: number
  readonly unaffected: number
}

export interface EventView {
  readonly atMs: number
  readonly isWarning: boolean
  readonly reason: string
  readonly message: string
  readonly count: number
}

export interface ErrorBody {
  readonly message: string
}
