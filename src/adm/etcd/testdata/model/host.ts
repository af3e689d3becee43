/** A modeled host, and the data of its etcd member. */
import type { FenceState } from '../../../../storage/etcd/fence/fence-state.js'
import type { StoredView } from '../../../../storage/etcd/fence/history.js'
import type { MemberView } from '../../../../storage/etcd/fence/member-view.js'
import { type FenceRecords, type KeyedRecord, recordsPrefix } from '../../../../storage/etcd/fence/records.js'
import type { MemberAlarm } from '../../../../storage/etcd/member-client.js'
import type { EtcdMember } from '../../../../storage/etcd/members.js'

export interface RunningApiServer {
  readonly host: Host
  readonly state: FenceState
  /** Returns the member through which this server accepts writes, if it does. */
  member(): Host | undefined
  /** Queries the members. Returns whether a view has changed or a record was stored. */
  check(): boolean
}

/** One Raft group. Two can have the same ID, because `init` derives it from the first member's address. */
export interface Raft {
  readonly id: string
  /** The order of creation. */
  readonly age: number
}

/** The replicated state, which is also the contents of a snapshot. */
export interface State {
  readonly raft: Raft
  readonly index: number
  readonly revision: number
  readonly members: readonly EtcdMember[]
  readonly kubernetesUid: string
  readonly records: FenceRecords
  readonly alarms: readonly MemberAlarm[]
  /** The acknowledged writes. */
  readonly writes: readonly number[]
}

export interface Disk {
  readonly memberId: string
  state: State
  note?: string | undefined
  isDamaged?: boolean
}

export const production = 'production'
export const clientUrlOf = (name: string): string => `https://${name}:2379`
export const peerUrlOf = (name: string): string => `https://${name}:2380`

export class Host {
  isOn = true
  /** Hosts reach each other only on the same side. */
  side = 0
  /** A firewall keeps the other hosts from its etcd ports, and it from theirs. */
  hasFirewall = false
  clockOffsetMs = 0
  /** False until the host has a member's flags. */
  isSetUp = false
  /** False while the member's service is stopped. */
  isStarted = true
  /** A member that starts without a quorum serves no client. */
  serves = false
  hasLeader = false
  /** The others reject its certificate. */
  isUntrusted = false
  disk: Disk | undefined
  setAside: Disk[] = []
  /** The hosts in --initial-cluster. */
  initialCluster: string[] = []
  /** True if the member starts an empty cluster when it has no data. */
  bootstraps = false
  api: RunningApiServer | undefined
  readonly url: string

  constructor(readonly name: string) {
    this.url = clientUrlOf(name)
  }

  /** Returns whether etcd's traffic passes between two hosts. */
  reaches(other: Host): boolean {
    return other === this || (other.side === this.side && !other.hasFirewall && !this.hasFirewall)
  }

  get runs(): boolean {
    const { disk } = this
    return this.isOn && this.isStarted && disk !== undefined && !disk.isDamaged && disk.state.members.some(({ id }) => id === disk.memberId)
  }

  get responds(): boolean {
    return this.runs && this.serves
  }
}

const views = new WeakMap<Disk, { state: State; view: MemberView }>()

export function storedViewOf({ members, kubernetesUid, records }: State): StoredView {
  return { members, kubernetesUid, ...records }
}

/** Returns undefined for a learner. The result is the same object until the state changes. */
export function viewOfMember({ url, disk }: Pick<Host, 'url' | 'disk'>): MemberView | undefined {
  const { state, memberId } = disk
  if (state.members.find(({ id }) => id === memberId)?.isLearner) return undefined
  if (views.get(disk)?.state !== state) views.set(disk, { state, view: { url, clusterId: state.raft.id, memberId, ...storedViewOf(state) } })
  return views.get(disk).view
}

export function withRecord({ records, revision }: State, { key, record }: KeyedRecord): Partial<State> {
  return { records: { ...records, [key.slice(recordsPrefix.length)]: record }, revision: revision + 1 }
}
