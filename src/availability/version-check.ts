/** The part of a rehearsal's result that compares a cluster with the version to which it is upgraded. */

export interface VersionCheck {
  /** For example, "v1.33" or "v1.33.2". Undefined if no version was given, and nothing was checked. */
  readonly target?: string | undefined
  /** The version of the oldest API server, or else of the newest kubelet. Undefined if the source shows neither. */
  readonly current?: string | undefined
  /** Each of these fails the rehearsal. */
  readonly incompatibilities: readonly VersionFinding[]
  /** The steps, deprecations and unproven failures. */
  readonly warnings: readonly VersionFinding[]
  /** The checks that the source did not allow, as sentences. */
  readonly unchecked: readonly string[]
  readonly addOns: readonly AddOn[]
  /** The upgrade notes of the versions that the upgrade crosses. Their findings are among the incompatibilities and warnings. */
  readonly notes?: readonly CheckedNote[] | undefined
}

export interface CheckedNote {
  /** The release that made the change, such as "v1.35" or "v1.35.11". */
  readonly version: string
  /** The numbers of its pull requests in kubernetes/kubernetes. */
  readonly pullRequests: readonly number[]
  readonly summary: string
  readonly status: 'incompatible' | 'warning' | 'unchecked' | 'passed' | 'not-applicable'
  /** Why the note passed or does not apply. */
  readonly reason?: string | undefined
  /** The command that checks the part that the source does not show. It can accompany a finding about another part. */
  readonly command?: string | undefined
  /** Where to run that command. Undefined for a kubectl command. */
  readonly runOn?: 'each node' | 'an etcd member' | 'a control plane node' | undefined
}

export interface VersionFinding {
  readonly check: 'skew' | 'runtime' | 'api' | 'label' | 'volume' | 'setting' | 'add-on' | 'note'
  /** Names the object and the cause, such as "CronJob shop/report (batch/v1beta1)". It names no node or pod that can be replaced. */
  readonly subject: string
  /** Undefined if the finding concerns the whole cluster. */
  readonly namespace?: string | undefined
  readonly reason: string
  readonly fix: string
  /** It is set on a warning if the source shows signs that the upgrade fails, but no proof. The finding is then also an omission. */
  readonly isOmission?: true
}

export interface AddOn {
  /** For example, "Deployment kube-system/coredns". */
  readonly subject: string
  readonly namespace?: string | undefined
  /** Undefined if its image has only a digest. */
  readonly version?: string | undefined
  /** With `follows`, it has to be upgraded after the control plane. */
  readonly status: 'compatible' | 'follows' | 'incompatible' | 'unchecked'
}
