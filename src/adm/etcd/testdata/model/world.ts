/**
 * Hosts with etcd members and API servers, in memory. A cluster replicates instantly among the members that reach a majority. Only Raft,
 * the disks and the network are modeled: the decisions are made by the real commands and the real fence.
 */
import { quorumOf } from '../../../../base/quorum.js'
import { type Random, seededRandom, shuffled } from '../../../../base/random.js'
import { unrecordedOrigin } from '../../../../storage/etcd/fence/cluster-views.js'
import type { EtcdMember } from '../../../../storage/etcd/members.js'
import { ApiServer } from './api-server.js'
import { clientUrlOf, Host, peerUrlOf, production, type Raft, type RunningApiServer, type State, viewOfMember } from './host.js'

export interface WorldOptions {
  readonly seed?: number
  /** The first members. The other hosts up to "e" are spare. */
  readonly members?: string
  /** With external etcd, the API servers run on the hosts x and y, and have all first members as endpoints. */
  readonly isExternal?: boolean
}

export class World {
  readonly random: Random
  readonly hosts: Host[]
  readonly apiHosts: Host[]
  readonly snapshots = new Map<string, State>()
  readonly isExternal: boolean
  readonly #firstMembers: string[]
  readonly #byUrl: Map<string, Host>
  nowMs = Date.UTC(2026, 0, 1)
  /** The number of requests that can still fail for no lasting reason. */
  errorsLeft = 0
  #ids = 100
  #writes = 0

  constructor({ seed = 1, members = 'abc', isExternal = false }: WorldOptions = {}) {
    this.random = seededRandom(seed)
    this.isExternal = isExternal
    this.#firstMembers = members.split('')
    this.hosts = 'abcde'.split('').map((name) => new Host(name))
    this.#byUrl = new Map(this.hosts.map((host) => [host.url, host]))
    this.apiHosts = isExternal ? [new Host('x'), new Host('y')] : this.hosts
    const first = this.#firstMembers.map((name) => this.host(name))
    this.init(first[0], production)
    const list = first.map(({ name }, at) => (at === 0 ? first[0].disk.state.members[0] : this.newMember(name, this.nextId())))
    const state = { ...first[0].disk.state, members: list }
    for (const [at, host] of first.entries()) {
      Object.assign(host, { isSetUp: true, initialCluster: this.#firstMembers.slice(0, at + 1), disk: { memberId: list[at].id, state } })
    }
    for (const host of this.apiHosts) this.restartApi(host)
    this.settle()
  }

  host(name: string): Host {
    return [...this.hosts, ...this.apiHosts].find((host) => host.name === name)
  }

  nextId(): string {
    return String(++this.#ids)
  }

  newRaft(id: string = this.nextId()): Raft {
    return { id, age: ++this.#ids }
  }

  newMember(name: string, id: string): EtcdMember {
    return { id, name, peerUrls: [peerUrlOf(name)], clientUrls: [clientUrlOf(name)], isLearner: false }
  }

  /** Starts a new Kubernetes cluster on a host. As in etcd, its IDs depend only on the host. */
  init(host: Host, kubernetesUid: string): void {
    const id = String(host.name.charCodeAt(0) - 96)
    const members = [this.newMember(host.name, id)]
    const state = { raft: this.newRaft(id), index: 1, revision: 1, members, kubernetesUid, records: {}, alarms: [], writes: [] }
    Object.assign(host, { isSetUp: true, bootstraps: true, initialCluster: [host.name], disk: { memberId: id, state } })
    this.start(host)
  }

  /** Starts or restarts the member and the API server of a host. */
  start(host: Host): void {
    Object.assign(host, { isStarted: true, serves: false })
    this.restartApi(host)
  }

  stop(host: Host): void {
    Object.assign(host, { isStarted: false, serves: false })
    if (!this.isExternal) host.api = undefined
    this.replicate()
  }

  restartApi(host: Host): void {
    if (!this.apiHosts.includes(host) || (!this.isExternal && !host.isSetUp)) return
    host.api = new ApiServer(this, host, this.isExternal ? this.#firstMembers.map(clientUrlOf) : [host.url])
  }

  /** Returns the host of the member that responds to `from` at a URL. */
  reach(from: Host, url: string): Host | undefined {
    const host = this.#byUrl.get(url)
    return host?.responds && host.reaches(from) && (!host.isUntrusted || host === from) ? host : undefined
  }

  /** Returns whether the next request fails, as it does during an election or on a busy host. */
  failsOnce(): boolean {
    return this.errorsLeft > 0 && this.random.next() < 0.3 && this.errorsLeft-- > 0
  }

  at(url: string): Host | undefined {
    return this.#byUrl.get(url)
  }

  /** Elects leaders, and copies the latest state to every member that reaches one. */
  replicate(): void {
    const running = this.hosts.filter((host) => host.runs)
    for (const host of this.hosts) host.hasLeader = false
    for (const host of running) {
      if (host.hasLeader) continue
      const peers = running.filter((each) => each.reaches(host) && each.disk.state.raft === host.disk.state.raft)
      const latest = peers.reduce((best, { disk }) => (disk.state.index > best.index ? disk.state : best), host.disk.state)
      const voters = latest.members.filter(({ isLearner }) => !isLearner)
      if (voters.filter(({ id }) => peers.some(({ disk }) => disk.memberId === id)).length < quorumOf(voters.length)) continue
      for (const peer of peers) {
        peer.disk.state = latest
        peer.hasLeader = peer.runs
        peer.serves = peer.runs
      }
    }
  }

  /** Commits a change through a member. Throws without a quorum. */
  commit(host: Host, change: (state: State) => Partial<State>): void {
    if (!host.hasLeader) throw new Error('etcdserver: no leader')
    const { state } = host.disk
    const next = { ...state, index: state.index + 1, ...change(state) }
    for (const peer of this.hosts) if (peer.hasLeader && peer.disk.state === state) peer.disk.state = next
    this.replicate()
  }

  /** Lets the clusters and the API servers catch up, in a random order. */
  settle(): void {
    this.nowMs += 10_000
    this.replicate()
    let quietRounds = 0
    for (let round = 0; round < 20; round++) {
      const hasErrors = this.errorsLeft > 0
      const changes = shuffled(this.apiServers(), this.random).map((api) => api.check())
      this.errorsLeft = 0
      quietRounds = hasErrors || changes.includes(true) ? 0 : quietRounds + 1
      // The API server of a restored member waits for two checks.
      const mayWait = this.hosts.some((host) => host.hasLeader && unrecordedOrigin([viewOfMember(host) ?? []].flat()))
      if (quietRounds > (mayWait ? 2 : 0)) return
    }
    throw new Error('the API servers never come to rest')
  }

  apiServers(): RunningApiServer[] {
    return this.apiHosts.flatMap(({ isOn, api }) => (isOn && api ? api : []))
  }

  /** Returns the members through which API servers accept writes. */
  serving(): Host[] {
    return [...new Set(this.apiServers().flatMap((api) => api.member() ?? []))]
  }

  /** Makes one write in each cluster that serves. */
  write(): void {
    for (const host of new Map(this.serving().map((each) => [each.disk.state.raft, each])).values())
      if (host.disk.state.alarms.length === 0)
        this.commit(host, ({ writes, revision }) => ({ writes: [...writes, ++this.#writes], revision: revision + 1 }))
  }
}
