/** Checks a history against the model's own knowledge of who did what. It uses none of the product's rules. */
import { type Host, production, type Raft, type RunningApiServer, type State } from './host.js'
import type { World } from './world.js'

export class Violation extends Error {}

const stateOf = ({ disk }: Host): State => disk.state
const lists = ({ members }: State, { url }: Host): boolean => members.some(({ clientUrls }) => clientUrls.includes(url))

export class Guarantees {
  /** Each entry "X Y" says that X may stop for Y, because an operator chose that, or could not see X. */
  readonly #excuses = new Set<string>()
  /** The clusters that were restored as a test, on a host that ran another Kubernetes cluster. */
  readonly #copies = new Set<Raft>()
  readonly #known = new Set<Raft>()
  /** The cluster that each API server served after the last step. */
  #served = new Map<RunningApiServer, Raft>()

  constructor(readonly world: World) {
    this.afterStep()
  }

  /** Returns the state of each cluster with a quorum that a host can reach. */
  healthyFrom(host: Host): State[] {
    return [...new Set(this.world.hosts.filter((each) => each.hasLeader && each.side === host.side).map(stateOf))]
  }

  /**
   * Call it at the last moment at which a restore or recovery can still stop. The result takes the cluster that it then creates. A cluster
   * is out of sight if it is cut off, or if neither the host nor the snapshot names its hosts.
   */
  beforeTakeover(host: Host, isForced: boolean, snapshot: State | undefined): (created: Raft) => void {
    const sources = [snapshot ?? [], host.disk && !host.disk.isDamaged ? stateOf(host) : []].flat()
    const isNamed = (other: Host): boolean => host.initialCluster.includes(other.name) || sources.some((state) => lists(state, other))
    const inSight = this.world.hosts.filter((each) => each.responds && each.side === host.side && isNamed(each))
    const visible = inSight.map((each) => stateOf(each).raft)
    const healthy = inSight.filter(({ hasLeader }) => hasLeader).map(stateOf)
    const own = host.hasLeader ? stateOf(host) : undefined
    const isTest = own !== undefined && (own.kubernetesUid !== production || this.#copies.has(own.raft))
    const serving = [...this.#served.values()]
    return (created) => {
      const isProtected = (raft: Raft): boolean => serving.includes(raft) && healthy.some((state) => state.raft === raft)
      if (isTest) this.#copies.add(created)
      for (const raft of this.#known) {
        if (!isProtected(raft) || (isForced && (!isTest || raft === own.raft))) this.#excuse(raft, created)
        // If two clusters never saw each other, either can be the one that stops.
        if (!visible.includes(raft)) this.#excuse(created, raft)
      }
    }
  }

  /** Call it when an operator chooses a cluster over all others. */
  chosen(raft: Raft): void {
    for (const other of this.#known) this.#excuse(other, raft)
  }

  #excuse(stops: Raft, other: Raft): void {
    this.#excuses.add(`${stops.age} ${other.id}`)
  }

  afterStep(): void {
    const { world } = this
    const members = world.serving()
    for (const { disk } of world.hosts) if (disk) this.#known.add(disk.state.raft)
    this.assertOneServes(members)
    for (const [{ state, host }, raft] of this.#served)
      if (state.clusterId === raft.id && state.replacement && !this.#isExcused(raft, state.replacement.successorId))
        throw new Violation(`a healthy cluster was fenced on ${host.name}, without an operator's choice or a partition`)
    this.#served = new Map(world.apiServers().flatMap((api) => (api.member() ? [[api, stateOf(api.member()).raft]] : [])))
  }

  #isExcused(stopped: Raft, successorId: string): boolean {
    if (this.#excuses.has(`${stopped.age} ${successorId}`)) return true
    // A fence names the successor of a cluster that was itself replaced.
    const isBetween = (raft: Raft): boolean => this.#excuses.has(`${stopped.age} ${raft.id}`) && this.#excuses.has(`${raft.age} ${successorId}`)
    return [...this.#known].some(isBetween)
  }

  assertOneServes(members: readonly Host[] = this.world.serving()): void {
    const ours = members.filter((member) => stateOf(member).kubernetesUid === production)
    for (const older of ours)
      for (const newer of ours)
        if (stateOf(older).raft.age < stateOf(newer).raft.age && older.side === newer.side && this.#mustNotice(older, newer))
          throw new Violation(`the clusters on ${older.name} and ${newer.name} both serve, although they reach each other`)
  }

  /** The documented limit: only a member list, or a recovery that knows the other's host, connects two clusters. */
  #mustNotice(older: Host, newer: Host): boolean {
    const recoveryIn = ({ records, raft }: State) => (records.recovery?.clusterId === raft.id ? records.recovery : undefined)
    const [first, second] = [recoveryIn(stateOf(older)), recoveryIn(stateOf(newer))]
    const knowEachOther = first?.formerEndpoints.includes(newer.url) && second?.formerEndpoints.includes(older.url)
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

  /** Returns a check that the clusters which serve a host's side still do. If two serve, a command can bring the evidence that stops one. */
  beforeHarmlessCommand(host: Host): () => void {
    const serving = (): Raft[] => this.world.serving().flatMap((each) => (each.side === host.side ? stateOf(each).raft : []))
    const before = serving().filter((raft) => this.healthyFrom(host).some((state) => state.raft === raft && state.kubernetesUid === production))
    return () => {
      const after = serving()
      if (new Set(before).size === 1 && before.some((raft) => !after.includes(raft))) throw new Violation('a command without --force stopped a healthy cluster')
    }
  }
}
