/** etcd's API on the modeled members. */
import type { MemberView } from '../../../../storage/etcd/fence/member-view.js'
import type { KeyedRecord } from '../../../../storage/etcd/fence/records.js'
import type { EtcdMember, EtcdMembers } from '../../../../storage/etcd/members.js'
import type { SnapshotInfo } from '../../../../storage/etcd/snapshot/snapshot-file.js'
import type { EtcdIo, Member } from '../../survey.js'
import { type Host, type State, viewOfMember, withRecord } from './host.js'
import type { World } from './world.js'

/** Runs before each change, and never resolves if the command is interrupted there. */
export type Gate = (change: string) => Promise<void>

function storeRecord(world: World, host: Host, record: KeyedRecord): void {
  if (host.disk.state.alarms.length > 0) throw new Error('database space exceeded')
  world.commit(host, (state) => withRecord(state, record))
}

export function infoOf({ revision, members }: State): SnapshotInfo {
  return { store: 'etcd', sizeBytes: 1, revision, totalKeys: 1, members }
}

/** Returns a client of a member, which `find` looks up for each call. */
export function memberAt(world: World, url: string, find: () => Pick<Host, 'url' | 'disk' | 'hasLeader'>, gate: Gate): Member {
  const view = async (): Promise<MemberView> => viewOfMember(find()) ?? Promise.reject(new Error('rpc not supported for learner'))
  const client = {
    url,
    view,
    members: async () => (await view()).members,
    async status() {
      const { disk, hasLeader } = find()
      const { raft, revision, index, alarms } = disk.state
      const leader = world.hosts.find((host) => host.hasLeader && host.disk.state === disk.state)
      const sizes = { dbSizeBytes: 2, dbSizeInUseBytes: 1, quotaBytes: 8 }
      const log = { raftTerm: 1, raftIndex: index, raftAppliedIndex: index }
      return { clusterId: raft.id, memberId: disk.memberId, leaderId: hasLeader ? leader.disk.memberId : '0', revision, alarms, ...sizes, ...log }
    },
    async prove() {
      if (!find().hasLeader) throw new Error('etcdserver: no leader')
    },
    async store(record: KeyedRecord) {
      await gate(record.key)
      storeRecord(world, find() as Host, record)
    },
    compact: () => gate('compact'),
    defragment: () => gate('defragment'),
    close: () => undefined,
    state: () => find().disk.state,
  }
  return client as unknown as Member
}

/** Returns the connections of a command that runs on `from`. */
export function ioFrom(world: World, from: Host, gate: Gate): EtcdIo {
  const find = (url: string): Host => {
    if (world.failsOnce()) throw 'etcdserver: request timed out'
    const host = world.reach(from, url)
    if (host) return host
    const other = world.at(url)
    // An Error would spend most of a history's time on its stack trace.
    throw other?.isUntrusted && other.responds && other.reaches(from) ? 'certificate has expired' : 'connection refused'
  }
  return {
    member: (url) => memberAt(world, url, () => find(url), gate),
    members: (urls) => membersAt(world, from, urls, gate),
    async saveSnapshot(file, member) {
      const state = (member as unknown as { state(): State }).state()
      world.snapshots.set(file, state)
      return infoOf(state)
    },
  }
}

function membersAt(world: World, from: Host, urls: readonly string[], gate: Gate): EtcdMembers {
  const leader = (): Host => {
    const host = urls.map((url) => world.reach(from, url)).find((each) => each?.hasLeader)
    if (!host) throw new Error('etcdserver: no leader')
    return host
  }
  const isUp = (state: State, { id }: EtcdMember): boolean =>
    world.hosts.some(({ hasLeader, disk }) => hasLeader && disk.state === state && disk.memberId === id)
  const change = async (name: string, next: (state: State) => readonly EtcdMember[]): Promise<void> => {
    await gate(name)
    world.commit(leader(), (state) => ({ members: next(state) }))
  }
  return {
    list: async () => [...leader().disk.state.members],
    async addLearner(peerUrl) {
      const added = { id: world.nextId(), name: '', peerUrls: [peerUrl], clientUrls: [], isLearner: true }
      await change('add', ({ members }) => [...members, added])
      return added
    },
    promote: (id) => change('promote', ({ members }) => members.map((each) => (each.id === id ? { ...each, isLearner: false } : each))),
    remove: (id) =>
      change(`remove ${leader().disk.state.members.find((each) => each.id === id)?.name}`, (state) => {
        const rest = state.members.filter((each) => each.id !== id)
        const voters = rest.filter(({ isLearner }) => !isLearner)
        // This is etcd's strict reconfiguration check.
        if (voters.filter((each) => isUp(state, each)).length <= voters.length / 2) throw new Error('etcdserver: unhealthy cluster')
        return rest
      }),
    close: () => undefined,
  }
}
