/** Runs the real commands on a modeled host. */
import type { Clock } from '../../../../base/clock.js'
import { membersOf } from '../../../../storage/etcd/fence/cluster-views.js'
import type { KeyedRecord } from '../../../../storage/etcd/fence/records.js'
import { restoredRevision } from '../../../../storage/etcd/snapshot/restored-revision.js'
import { leaveCluster } from '../../../phases/reset/etcd-member.js'
import type { MemberHost } from '../../member-host.js'
import { recoverCluster, type RecoverOptions } from '../../recover.js'
import { rejoinCluster } from '../../rejoin.js'
import { restoreCluster, type RestoreOptions } from '../../restore.js'
import { saveSnapshot } from '../../save.js'
import type { SurveyOptions } from '../../survey.js'
import { liftFence } from '../../unfence.js'
import { clientUrlOf, type Disk, type Host, peerUrlOf, storedViewOf, withRecord } from './host.js'
import { type Gate, infoOf, ioFrom, memberAt } from './members.js'
import type { World } from './world.js'

export interface ShellOptions {
  /** The hosts in --endpoints. */
  readonly endpoints?: string | undefined
  /** Runs before each change. */
  readonly gate?: Gate | undefined
  readonly wantsFenced?: boolean
}

/** Every API server makes a check within this time. */
const checkEveryMs = 5_000
const everyHost = 'abcde'.split('')

export class Shell {
  readonly printed: string[] = []
  /** The changes that the commands have made. */
  readonly changes: string[] = []
  readonly survey: SurveyOptions
  readonly memberHost: MemberHost
  readonly #gate: Gate

  constructor(
    readonly world: World,
    readonly host: Host,
    { endpoints, gate, wantsFenced }: ShellOptions = {},
  ) {
    this.#gate = async (change) => {
      await gate?.(change)
      this.changes.push(change)
    }
    const own = {
      clientUrl: host.url,
      storedView: () => this.#storedView(),
      otherUrls: async () => this.#otherUrls(),
      servingApis: async () => this.#servingApis(),
    }
    this.survey = {
      access: { endpoints: (endpoints ?? host.name).split('').map(clientUrlOf) },
      clock: this.#clock(),
      io: ioFrom(world, host, this.#gate),
      isExplicit: endpoints !== undefined,
      host: endpoints === undefined ? own : undefined,
      wantsFenced,
    }
    this.memberHost = this.#memberHost()
  }

  save(file: string) {
    return saveSnapshot(file, this.survey, this.survey.host ? [this.memberHost.directory] : [])
  }

  restore(file: string, { force = false, ...consent }: Partial<RestoreOptions> = {}) {
    return restoreCluster(this.memberHost, { file, force, checkDigest: true, lost: everyHost, ...consent }, () => this.#gate('wait'))
  }

  recover({ dryRun = false, ...consent }: Partial<RecoverOptions> = {}) {
    return recoverCluster(this.memberHost, { dryRun, lost: everyHost, ...consent }, () => this.#gate('wait'))
  }

  rejoin() {
    return rejoinCluster(this.memberHost, '2m0s')
  }

  /** Returns whether the command would delete the data, instead of setting it aside. */
  async reset(): Promise<{ deletes: boolean }> {
    const { keptBy } = await leaveCluster(peerUrlOf(this.host.name), this.survey)
    return { deletes: keptBy.length > 0 }
  }

  unfence({ force = false } = {}) {
    return liftFence(this.survey, { force, print: this.memberHost.print })
  }

  #clock(): Clock {
    const { world, host } = this
    let monotonicMs = 0
    const sleep = async (ms: number): Promise<void> => {
      // Nothing changes during a short wait, so a retry loop need not run to its end.
      monotonicMs += 60_000
      if (ms >= checkEveryMs) world.settle()
    }
    return { now: () => world.nowMs + host.clockOffsetMs, monotonic: () => monotonicMs, sleep } as Clock
  }

  #storedView() {
    const { disk, setAside } = this.host
    const readable = [disk, ...setAside.toReversed()].find((each) => each && !each.isDamaged && membersOf([each.state]).length > 0)
    return readable ? storedViewOf(readable.state) : { members: [] }
  }

  #otherUrls(): string[] {
    return this.host.initialCluster.map(clientUrlOf)
  }

  /** A firewall closes only etcd's ports. */
  #servingApis() {
    const reachable = this.world.apiServers().filter((api) => api.host.side === this.host.side && api.member())
    return reachable.map((api) => ({ url: `https://${api.host.name}:6443`, kubernetesUid: api.member().disk.state.kubernetesUid }))
  }

  #memberHost(): MemberHost {
    const { world, host } = this
    const gate = this.#gate
    let staged: Disk | undefined
    const setAside = async (change: string): Promise<void> => {
      await gate('stop')
      world.stop(host)
      await gate(change)
      if (host.disk) host.setAside.push(host.disk)
      host.disk = undefined
    }
    return {
      name: host.name,
      peerUrl: peerUrlOf(host.name),
      clientUrl: host.url,
      dataDir: '/var/lib/etcd',
      survey: this.survey,
      print: (line) => void this.printed.push(line),
      directory: {
        name: host.name,
        async open(_, use) {
          const { disk } = host
          if (!disk || disk.isDamaged) throw new Error('it has no usable data')
          const members = disk.state.members.filter(({ id }) => id === disk.memberId)
          const copy = { url: 'https://copy:1', disk: { ...disk, state: { ...disk.state, members } }, hasLeader: false }
          await use(memberAt(world, copy.url, () => copy, gate), disk.state.members)
        },
      },
      async readSnapshot(file) {
        const state = world.snapshots.get(file)
        return { info: infoOf(state), digest: `${file} ${state.raft.age} ${state.index}`, view: storedViewOf(state) }
      },
      storedView: () => this.#storedView(),
      unfinishedNote: () => (host.disk && host.disk.state.members.length < 2 ? host.disk.note : undefined),
      withStaging: (use) => use(`/staging/${host.name}`),
      stage: async (file, lastRevision, prepare) => {
        await gate('stage')
        const memberId = world.nextId()
        const own = { members: [world.newMember(host.name, memberId)], revision: restoredRevision(lastRevision, this.survey.clock.now()) }
        const disk = { memberId, state: { ...world.snapshots.get(file), ...own, raft: world.newRaft(), index: 1, alarms: [] } }
        const store = async (record: KeyedRecord) => void (disk.state = { ...disk.state, ...withRecord(disk.state, record) })
        await prepare({ ...memberAt(world, host.url, () => ({ url: host.url, disk, hasLeader: true }), gate), store })
        staged = disk
      },
      async commit(note) {
        await setAside('swap')
        Object.assign(host, { disk: { ...staged, note }, bootstraps: false })
      },
      async start({ required, last }) {
        await gate('start')
        startMember(world, host)
        await required()
        await last?.()
        host.disk.note = undefined
      },
      discardData: () => setAside('set aside'),
      async startAsLearner(members) {
        await gate(`start with ${members.join(',')}`)
        const isAdded = ({ name, peerUrls }): boolean => name === '' && peerUrls.includes(peerUrlOf(host.name))
        const initialCluster = members.map((each) => each.split('=')[0])
        const peers = initialCluster.map((name) => world.reach(host, clientUrlOf(name)))
        const { state } = peers.find((peer) => peer?.hasLeader && peer.disk.state.members.some(isAdded)).disk
        Object.assign(host, { isSetUp: true, bootstraps: false, initialCluster, disk: { memberId: state.members.find(isAdded).id, state } })
        startMember(world, host)
      },
    }
  }
}

/** Starts a host's member. At its first start, a member publishes its name and client URL. */
export function startMember(world: World, host: Host): void {
  host.isOn = true
  world.start(host)
  world.replicate()
  const own = host.hasLeader && host.disk.state.members.find(({ id }) => id === host.disk.memberId)
  if (own && own.clientUrls.length === 0) {
    const published = { ...own, name: host.name, clientUrls: [host.url] }
    world.commit(host, ({ members }) => ({ members: members.map((each) => (each === own ? published : each)) }))
  }
}
