/** Checks a history against the model's own knowledge of who did what. It uses none of the product's rules. */
import { type Host, production, type Raft, type RunningApiServer, type State } from './host.js'
import type { World } from './world.js'

export class Violation extends Error {}

const stateOf = ({ disk }: Host): State => disk.state
const lists = ({ members }: State, { url }: Host): boolean => members.some(({ clientUrls }) => clientUrls.includes(url))

const namesOf = (state: State): string[] => state.members.filter(({ name, isLearner }) => name && !isLearner).map(({ name }) => name)

/** The choices of the operator when a cluster was restored or recovered. */
interface Takeover {
  readonly host: Host
  /** The hosts that the operator gave up, by name or with --force. */
  readonly givenUp: readonly string[]
  /** The clusters whose data it continues, and all of whose other hosts the operator named as lost. It must not yield to them. */
  readonly replaces: readonly Raft[]
  /** The hosts that its data listed. */
  readonly known: readonly string[]
}

export interface Command {
  readonly force: boolean
  readonly lost: readonly string[]
  /** The snapshot, if any, and then the data that the host had. */
  readonly data: readonly State[]
}

export class Guarantees {
  /** Each entry "X Y" says that an operator chose the cluster with the ID Y over the cluster of age X. */
  readonly #choices = new Set<string>()
  readonly #takeovers = new Map<Raft, Takeover>()
  readonly #ofEtcdctl = new Set<Raft>()
  readonly #grown = new Set<Raft>()
  /** The last state of each cluster. */
  readonly #states = new Map<Raft, State>()
  /** The cluster that each API server served after the last step. */
  #served = new Map<RunningApiServer, Raft>()

  constructor(readonly world: World) {
    this.afterStep()
  }

  /** Returns the state of each cluster with a quorum that a host can reach. */
  healthyFrom(host: Host): State[] {
    return [...new Set(this.world.hosts.filter((each) => each.hasLeader && each.reaches(host)).map(stateOf))]
  }

  /** Call it at the last moment at which a restore or recovery can still stop. The result takes the cluster that it then creates. */
  beforeTakeover(host: Host, { force, lost, data }: Command): (created: Raft) => void {
    const own = [...data, ...[host.disk ?? [], host.setAside].flat().map(({ state }) => state)]
    if (!force) this.#assertNoApiServes(host, own)
    const isTest = host.hasLeader && stateOf(host).kubernetesUid !== production
    const visible = this.world.hosts.filter((each) => each.responds && each.reaches(host))
    const sources = [...own, ...visible.map(stateOf)]
    // --force on a test cluster says nothing about the cluster of the backup.
    const forced = isTest ? namesOf(stateOf(host)) : [...sources.flatMap(namesOf), ...host.initialCluster]
    const givenUp = [
      ...lost,
      ...(force ? forced : []),
      // A member that responds without a quorum has no majority to protect, and an earlier choice stands.
      ...visible.filter(({ hasLeader }) => !hasLeader).map(({ name }) => name),
      ...sources.flatMap(({ raft }) => this.#takeovers.get(raft)?.givenUp ?? []),
    ]
    const isAllNamed = (state: State): boolean => namesOf(state).every((name) => name === host.name || lost.includes(name))
    const replaces = data
      .filter((state) => lists(state, host) && isAllNamed(state))
      .flatMap(({ raft }) => [raft, ...(this.#takeovers.get(raft)?.replaces ?? [])])
    return (created) => this.#takeovers.set(created, { host, givenUp, replaces, known: data.flatMap(namesOf) })
  }

  #assertNoApiServes(host: Host, [data]: readonly State[]): void {
    const served = this.world.apiServers().flatMap((api) => (api.host.side === host.side ? (api.member() ?? []) : []))
    if (served.map(stateOf).some((state) => state.kubernetesUid === data?.kubernetesUid && lists(state, host)))
      throw new Violation('a command without --force replaced a cluster whose API server it could reach')
  }

  /** Call it after a restore with etcd's own tools, which gives up no other host. */
  restoredWithoutChoice(host: Host): void {
    this.#takeovers.set(stateOf(host).raft, { host, givenUp: [], replaces: [], known: [] })
    this.#ofEtcdctl.add(stateOf(host).raft)
  }

  /** Call it when an operator chooses a cluster over all others. */
  chosen(raft: Raft): void {
    for (const other of this.#states.keys()) this.#choices.add(`${other.age} ${raft.id}`)
  }

  /** Call it when an operator lets a host join a cluster. That confirms a restore with etcd's own tools, and ends the host's own. */
  joined(raft: Raft, host: Host): void {
    for (const { state } of [host.disk ?? [], host.setAside].flat())
      if (namesOf(state).join() === host.name && state.raft !== raft) this.#choices.add(`${state.raft.age} ${raft.id}`)
    if (this.#ofEtcdctl.has(raft)) this.#grown.add(raft)
  }

  afterStep(): void {
    const { world } = this
    for (const { disk } of world.hosts)
      if (disk && disk.state.index >= (this.#states.get(disk.state.raft)?.index ?? 0)) this.#states.set(disk.state.raft, disk.state)
    this.assertOneServes()
    const hasQuorum = (raft: Raft): boolean => world.hosts.some((each) => each.hasLeader && stateOf(each).raft === raft)
    for (const [{ state, host }, raft] of this.#served)
      if (state.clusterId === raft.id && state.replacement && hasQuorum(raft) && !this.#mayStopFor(raft, state.replacement.successorId))
        throw new Violation(`a healthy majority was fenced on ${host.name}, without an operator's choice`)
    this.#served = new Map(world.apiServers().flatMap((api) => (api.member() ? [[api, stateOf(api.member()).raft]] : [])))
  }

  #mayStopFor(stopped: Raft, successorId: string): boolean {
    const all = [...this.#states.keys()]
    // A fence names the successor of a cluster that was itself replaced.
    const isBetween = (raft: Raft, successor: Raft): boolean => this.#givesWay(stopped, raft) && this.#givesWay(raft, successor)
    return all.some((each) => each.id === successorId && (this.#givesWay(stopped, each) || all.some((raft) => isBetween(raft, each))))
  }

  #givesWay(raft: Raft, other: Raft): boolean {
    if (this.#wasChosenOver(other, raft) || this.#grown.has(other)) return true
    // Restored data that no operator chose is no majority of the cluster whose host it runs on.
    const isOnItsHost = namesOf(this.#states.get(raft)).some((name) => lists(this.#states.get(other), this.world.host(name)))
    const takeover = this.#takeovers.get(raft)
    if (!takeover || this.#choices.has(`${other.age} ${raft.id}`)) return false
    const hasNewMembers = namesOf(this.#states.get(other)).some((name) => !takeover.known.includes(name))
    const isOfItsData = takeover.replaces[0] === other
    const mustPrevail = takeover.replaces.includes(other) && !(isOfItsData && hasNewMembers) && this.#wasChosenOver(raft, other)
    return (isOnItsHost || this.#ofEtcdctl.has(raft)) && !mustPrevail
  }

  #wasChosenOver(raft: Raft, other: Raft): boolean {
    if (this.#choices.has(`${other.age} ${raft.id}`)) return true
    const { host, givenUp = [] } = this.#takeovers.get(raft) ?? {}
    const voters = namesOf(this.#states.get(other))
    const kept = voters.filter((name) => name !== host?.name && !givenUp.includes(name) && !namesOf(this.#states.get(raft)).includes(name))
    return voters.some((name) => givenUp.includes(name)) && kept.length <= voters.length / 2
  }

  assertOneServes(members: readonly Host[] = this.world.serving()): void {
    const ours = members.filter((member) => stateOf(member).kubernetesUid === production)
    for (const older of ours)
      for (const newer of ours)
        if (stateOf(older).raft.age < stateOf(newer).raft.age && older.reaches(newer) && this.#mustNotice(older, newer))
          throw new Violation(`the clusters on ${older.name} and ${newer.name} both serve, although they reach each other`)
  }

  /** The documented limit: only a member list, or a recovery that knows the other's host, connects two clusters. */
  #mustNotice(older: Host, newer: Host): boolean {
    const recoveryIn = ({ records, raft }: State) => (records.recovery?.clusterId === raft.id ? records.recovery : undefined)
    const [first, second] = [recoveryIn(stateOf(older)), recoveryIn(stateOf(newer))]
    const knowEachOther = first?.formerEndpoints.includes(newer.url) && second?.formerEndpoints.includes(older.url)
    // A separate copy is meant to serve. It need not stop for one host, if it has a quorum on others.
    const voters = namesOf(stateOf(newer))
    const elsewhere = voters.filter((name) => !lists(stateOf(older), this.world.host(name)))
    if (second?.formerEndpoints.length === 1 && elsewhere.length > voters.length / 2) return false
    return lists(stateOf(older), newer) || (knowEachOther && !(first.wasWhole && second.wasWhole))
  }

  /** Returns a check that no command has destroyed the last copy of a write. */
  beforeCommand(): () => void {
    const stored = (): Set<number> =>
      new Set(this.world.hosts.flatMap(({ disk, setAside }) => [disk ?? [], setAside].flat()).flatMap((each) => (each.isDamaged ? [] : each.state.writes)))
    const before = stored()
    return () => {
      const after = stored()
      if ([...before].some((write) => !after.has(write))) throw new Violation('a command destroyed the only copy of a write')
    }
  }

  /** Call it before a reset deletes a host's data. The data that it had set aside was given up earlier. */
  assertKeptElsewhere(host: Host): void {
    if (!host.disk || host.disk.isDamaged) return
    const copies = this.world.hosts.flatMap((each) => (each !== host && each.disk && !each.disk.isDamaged ? stateOf(each) : []))
    if (!stateOf(host).writes.every((write) => copies.some(({ writes }) => writes.includes(write))))
      throw new Violation('a reset deleted the only copy of a write')
  }

  /** Returns a check that the clusters which serve a host's side still do. If two serve, a command can bring the evidence that stops one. */
  beforeHarmlessCommand(host: Host): () => void {
    const serving = (): Raft[] => this.world.serving().flatMap((each) => (each.reaches(host) ? stateOf(each).raft : []))
    const before = serving().filter((raft) => this.healthyFrom(host).some((state) => state.raft === raft && state.kubernetesUid === production))
    return () => {
      const after = serving()
      if (new Set(before).size === 1 && before.some((raft) => !after.includes(raft))) throw new Violation('a command without --force stopped a healthy cluster')
    }
  }
}
