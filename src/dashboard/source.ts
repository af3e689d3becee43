/** Everything that the dashboard needs from the folders in its own layer. `cli/dashboard/` implements it. */
import type { Rehearsal } from '../availability/rehearsal.js'
import type { Clock } from '../base/clock.js'
import type { Client } from '../client/client.js'
import type { ClusterMonitor, LocalCluster } from '../local/cluster.js'
import type { ControlVerb, DoctorReport, DrillChoice, DrillOutcome, DrillState, DrillVerb, Subject } from './model.js'

export interface DashboardSource {
  readonly name: string
  readonly clock: Clock
  /** Returns the current way to reach the API. It is the same value until the cluster's address or credentials change. */
  access(): ApiAccess
  diagnose(signal: AbortSignal): Promise<DoctorResult>
  /** Returns the result of losing a node or zone in a copy of the cluster. */
  rehearse(unit: 'node' | 'zone', name: string, signal: AbortSignal): Promise<Rehearsal>
  /** Set for a cluster of `quorate up`. */
  readonly local?: LocalSource
}

export interface ApiAccess {
  /** The API's URL, without credentials. */
  readonly server: string
  /** Returns a client with a connection of its own, which does not retry requests. */
  connect(): Client
}

export interface DoctorResult extends Pick<DoctorReport, 'verdict' | 'checked' | 'notChecked'> {
  readonly causes: readonly {
    readonly cause: string
    readonly about: readonly Subject[]
    readonly evidence: readonly string[]
    readonly advice: string
    readonly commands: readonly string[]
    readonly confidence?: 'certain' | 'likely'
    readonly isRisk?: true
  }[]
}

/** A local cluster, and the actions on it that run as commands in a child process. */
export interface LocalSource {
  readonly cluster: LocalCluster
  readonly monitor: ClusterMonitor
  /** Resolves to the command's warning, if it has one. It throws synchronously if the name is invalid. */
  control(verb: ControlVerb, subject: Subject): Promise<string | undefined>
  readonly drills: {
    state(): DrillState
    choices(): DrillChoice[]
    act(verb: DrillVerb, id: string | undefined): Promise<DrillOutcome>
  }
}
