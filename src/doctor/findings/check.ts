/**
 * The contract for the doctor's checks. A check detects one way in which clusters fail. It is read-only and independent of other checks:
 * it names the objects that could explain a finding in `because`, and diagnose.ts uses those links to find the root causes.
 */
import type { Suspect } from './change.js'
import type { Evidence } from '../logs/evidence.js'
import type { Command } from '../objects/kubectl.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import type { Subject } from '../objects/subject.js'

/** The part of the cluster that a check covers. */
export type Area = 'application' | 'control-plane' | 'network' | 'node' | 'storage'

/** A check that reads from `C`. Most checks read the Kubernetes API. Those in host/ inspect local hosts and work while the API is down. */
export interface Check<C = Snapshot> {
  /** An identifier such as "image-pull". Scripts depend on it, so it must not change. */
  readonly id: string
  readonly area: Area
  /** A noun phrase for the problems that the check detects. `quorate doctor --list` prints it. */
  readonly title: string
  readonly explanation: Explanation
  run(context: C): readonly Finding[] | Promise<readonly Finding[]>
}

/** The text of `quorate doctor --explain` for one check. The check's own title says which problems it detects. */
export interface Explanation {
  /** The objects and files that the check reads. */
  readonly reads: string
  /** How to find the same problem without the doctor, in full sentences. */
  readonly manually: string
  /** The commands for that. Words in capitals are placeholders. */
  readonly commands: readonly string[]
}

/** A finding is "likely" if its evidence could have another explanation. */
export type Confidence = 'certain' | 'likely'

/** One problem, as a check reports it. Later stages add a `Context`, and verdict.ts decides whether it is a failure. */
export interface Finding extends Statement, Links, Advice, Standing {
  /** The supporting observations, one line each: statuses, events and log lines. */
  readonly evidence: readonly Evidence[]
  /** The commands that make Kubernetes try again at once after the fix, instead of waiting for its back-off (retries.ts). */
  readonly retry?: readonly string[]
}

/** The sentence of a finding. */
interface Statement {
  /** One sentence with names and values, and no final period: "Deployment shop/web has 0 of 2 replicas ready". */
  readonly cause: string
  /** Another program's message, which ends the sentence after a colon. The headline shortens it to fit. */
  readonly message?: string | undefined
  /** Marks a `cause` that states only a symptom. Unless a message or its context adds a reason, it ranks after the others. */
  readonly isBare?: true
  /** The part of `cause` before its reason, if redaction can change that reason. Bundles compare it. */
  readonly summary?: string | undefined
  /** The names in `cause` and `origin` that a bundle would otherwise redact. */
  readonly mentions?: readonly Mention[] | undefined
  /** The parts of `cause` around "on NODE", if several nodes can have the same mistake. */
  readonly onNode?: { readonly before: string; readonly node: string; readonly after: string }
}

/** The place of a finding in the graph of causes and effects. */
interface Links {
  /** The affected objects. This finding explains any other finding that lists one of them in `because`. */
  readonly about: readonly Subject[]
  /** The one container of those pods that the sentence is about. */
  readonly container?: string
  /** The objects whose problems would explain this finding, such as a Deployment's pods or a pod's node. */
  readonly because?: readonly Subject[]
  /** Marks a bare symptom, which is reported only if no other finding mentions one of its objects. */
  readonly isFallback?: true
  /** Marks errors that a ready pod logs, which often follow from another failure (context/incidents.ts). */
  readonly isLogged?: true
  /** Marks a failure that takes several causes at once, such as a lost quorum. It is reported as one finding that names them all. */
  readonly isJoint?: true
  /** Marks a failure that loses data while it lasts, so that it or its cause ranks first. */
  readonly isFirst?: true
  /** Decides between findings that rank equally. The higher number comes first. */
  readonly precedence?: number
  /** Marks a failure that affects every namespace, so that `--namespace` does not hide it. */
  readonly isClusterWide?: true
}

/** The next step for a finding. */
export interface Advice {
  /** The next step as full sentences, without commands. */
  readonly remedy: string
  /** The meaning and the fix of the quoted error, which precede `remedy`. Redaction can change it, so bundles do not compare it. */
  readonly explanation?: string | undefined
  /** The commands for that step, in order. Each must run as pasted. Build them with kubectl.ts, host/scripts.ts or `sh`. */
  readonly commands?: readonly Command[] | undefined
}

/**
 * How a check has seen that something is broken. "status" is a state or an event, "log" is an error in a log, and "request" is a request
 * that failed. "setting" is a setting that is in use and cannot work.
 */
export type SymptomKind = 'status' | 'log' | 'request' | 'setting'

/** How much a finding proves. */
interface Standing {
  /** Defaults to "certain", which means that the check has seen the breakage itself. */
  readonly confidence?: Confidence
  /** The breakage that a "likely" finding has seen. Without it or a quoted log, the finding is a risk unless it explains a symptom. */
  readonly symptom?: SymptomKind | undefined
  /** Marks a setting that looks wrong but may be intended. It gets its commands only if it explains a symptom. */
  readonly isGuess?: true
  /** Marks a finding that is reported only if it explains another one, such as a Service without pods that a client fails to reach. */
  readonly isLatent?: true
  /** Marks a problem that has not caused a failure yet, such as an expiring certificate. Risks do not affect the exit code. */
  readonly isRisk?: true
  /** Marks the most telling error of a text that the user has passed. The report shows it in full, even as an observation. */
  readonly isDecisive?: true
  /** Marks errors with no second sign of harm. An observation is no cause: it explains nothing, and gets no rollback or exit code. */
  readonly isObservation?: true
}

/** The facts that context/ adds to a finding, because no single check can know them. */
export interface Context {
  /** The changes that came shortly before the failure, most likely cause first. */
  readonly changes?: readonly Suspect[]
  /** The first of those changes, if the evidence singles it out. */
  readonly culprit?: Suspect | undefined
  /** The commands that undo the first of those changes, if the evidence names its field. */
  readonly rollback?: readonly string[]
  /** A clause that names the setting behind the failure. */
  readonly origin?: string | undefined
  /** A guess at that setting, or the place to look for it, as full sentences for the advice. */
  readonly hint?: string | undefined
  /** The other workloads that fail with the same error. */
  readonly sharedWith?: readonly Subject[]
}

/**
 * A name that no object has, such as that of a missing Service, or a value that may be misspelled. A bundle keeps it only if the cluster
 * confirms it in its role (allowlist/names.ts). A Service is written as "namespace/name".
 */
export interface Mention {
  readonly role: 'service' | 'secret-or-config-map' | 'variable' | 'variable-reference' | 'flag' | 'value'
  readonly text: string | undefined
}

/** A finding with its context, and the ID and area of the check that reported it. */
export interface Found extends Finding, Context {
  readonly check: string
  readonly area: Area
}

/** Returns the sentence of a finding whose reason, if it has one, follows a colon. */
export function withReason(summary: string, reason: string | undefined): Pick<Finding, 'cause' | 'summary'> {
  return { cause: reason ? `${summary}: ${reason}` : summary, summary }
}
