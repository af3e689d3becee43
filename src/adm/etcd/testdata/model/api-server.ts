/** An API server that is only its fence. A check takes the steps of `Fence`, without timers. */
import { type Random, shuffled } from '../../../../base/random.js'
import { FenceState, type KnownViews } from '../../../../storage/etcd/fence/fence-state.js'
import type { MemberView } from '../../../../storage/etcd/fence/member-view.js'
import { type Host, type RunningApiServer, type State, viewOfMember, withRecord } from './host.js'

interface Network {
  readonly random: Random
  reach(from: Host, url: string): Host | undefined
  commit(host: Host, change: (state: State) => Partial<State>): void
}

export class ApiServer implements KnownViews, RunningApiServer {
  readonly state: FenceState
  readonly #views = new Map<string, { view?: MemberView; respondedInCheck?: number }>()
  #checks = 0

  constructor(
    readonly world: Network,
    readonly host: Host,
    readonly endpoints: readonly string[],
  ) {
    this.state = new FenceState(endpoints, this)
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
    this.state.choose()
    return hasChanged
  }

  #read(url: string): boolean {
    const member = this.world.reach(this.host, url)
    const last = this.at(url)
    const view = member && viewOfMember(member)
    this.#views.set(url, view ? { view, respondedInCheck: this.#checks } : { view: last })
    if (!view) return false
    const stored = this.state.evaluate().records.map(({ url: endpoint, ...record }) => {
      const own = this.world.reach(this.host, endpoint)
      if (!own?.hasLeader || own.disk.state.alarms.length > 0) return false
      this.world.commit(own, (state) => withRecord(state, record))
      return true
    })
    return view !== last || stored.includes(true)
  }
}
