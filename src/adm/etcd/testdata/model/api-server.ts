/** An API server that is only its fence. A check takes the steps of `Fence`, without timers. */
import { type Random, shuffled } from '../../../../base/random.js'
import { FenceState, type KnownViews, type PendingRecord } from '../../../../storage/etcd/fence/fence-state.js'
import type { MemberView } from '../../../../storage/etcd/fence/member-view.js'
import { type Host, type RunningApiServer, type State, viewOfMember, withRecord } from './host.js'

interface Network {
  readonly random: Random
  readonly nowMs: number
  failsOnce(): boolean
  reach(from: Host, url: string): Host | undefined
  commit(host: Host, change: (state: State) => Partial<State>): void
}

/** The time of a model's API server is the number of its checks. */
const noticeMs = 2

export class ApiServer implements KnownViews, RunningApiServer {
  readonly state: FenceState
  readonly #views = new Map<string, { view?: MemberView; respondedInCheck?: number }>()
  #checks = 0

  constructor(
    readonly world: Network,
    readonly host: Host,
    readonly endpoints: readonly string[],
  ) {
    this.state = new FenceState(endpoints, this, noticeMs)
  }

  at(url: string): MemberView | undefined {
    return this.#views.get(url)?.view
  }

  all(): MemberView[] {
    return [...this.#views.values()].map(({ view }) => view).filter(Boolean)
  }

  responded(url: string, withinMs?: number): boolean {
    const check = this.#views.get(url)?.respondedInCheck
    return withinMs === undefined ? check !== undefined : check === this.#checks
  }

  member(): Host | undefined {
    if (this.state.replacement) return undefined
    const members = this.endpoints.flatMap((url) => this.world.reach(this.host, url) ?? [])
    return members.find(({ hasLeader, disk }) => hasLeader && disk.state.raft.id === this.state.clusterId)
  }

  check(): boolean {
    const queried = new Set<string>()
    let hasChanged = false
    this.#checks++
    for (;;) {
      const targets = this.state.targets()
      for (const url of this.#views.keys()) if (!targets.includes(url)) this.#views.delete(url)
      const urls = targets.filter((url) => !queried.has(url))
      if (urls.length === 0) break
      for (const url of shuffled(urls, this.world.random)) {
        queried.add(url)
        hasChanged = this.#read(url) || hasChanged
      }
    }
    const times = { startMs: this.#checks, endMs: this.#checks, timeOfDayMs: this.world.nowMs + this.host.clockOffsetMs }
    return this.#store(this.state.choose(times)) || hasChanged
  }

  #read(url: string): boolean {
    const member = this.world.failsOnce() ? undefined : this.world.reach(this.host, url)
    const last = this.at(url)
    const view = member && viewOfMember(member)
    this.#views.set(url, view ? { view, respondedInCheck: this.#checks } : { view: last })
    if (!view) return false
    return this.#store(this.state.evaluate().records) || view !== last
  }

  #store(records: readonly PendingRecord[]): boolean {
    const stored = records.map(({ url: endpoint, ...record }) => {
      const own = this.world.reach(this.host, endpoint)
      if (!own?.hasLeader || own.disk.state.alarms.length > 0) return false
      this.world.commit(own, (state) => withRecord(state, record))
      return true
    })
    return stored.includes(true)
  }
}
