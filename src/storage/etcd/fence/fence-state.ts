/** An API server's decisions about its etcd endpoints: whom to query, which cluster to use, and whether it is fenced. It does no I/O. */
import { chooseCluster } from './choose-cluster.js'
import {
  clientUrlsOf,
  clusterIn,
  inheritedMembership,
  isLifted,
  isMajority,
  isWhole,
  recoveryOf,
  reinstatementOf,
  selfOf,
  storedReplacement,
  unrecordedOrigin,
  watchedUrls,
} from './cluster-views.js'
import { isUnconfirmed } from './consent.js'
import type { MemberView } from './member-view.js'
import { dueRecord } from './membership.js'
import { isEndpoint, type KeyedRecord, recoveryKey, type Replacement, replacementKey } from './records.js'
import { replacementOf } from './succession.js'

export interface KnownViews {
  /** Returns the last view from a URL, even if the member has stopped responding. */
  at(url: string): MemberView | undefined
  all(): MemberView[]
  /** Returns whether the last read of a URL succeeded, at most `withinMs` ago. */
  responded(url: string, withinMs?: number): boolean
}

/** A record to store through the endpoint at `url`. */
export type PendingRecord = KeyedRecord & { readonly url: string }

export interface CheckTimes {
  /** By the monotonic clock. */
  readonly startMs: number
  readonly endMs: number
  readonly timeOfDayMs: number
}

/** An older view cannot prove a replacement, because its host may have joined another cluster since. */
const witnessMs = 1_000

/** Returns the hosts that a member's cluster watches, and those of the cluster that its data came from. */
function queriedUrls(view: MemberView): string[] {
  return [...watchedUrls([view]), ...(inheritedMembership([view])?.endpoints ?? [])]
}

export class FenceState {
  readonly #endpoints: readonly string[]
  readonly #views: KnownViews
  readonly #noticeMs: number
  /** By the ID of the restored cluster. */
  readonly #restoresSeenAtMs = new Map<string, number>()
  /** The replaced clusters among the endpoints, by ID. */
  #replaced = new Map<string, Replacement>()
  #clusterId: string | undefined
  #replacement: Replacement | undefined

  /** Every running API server completes a check within `noticeMs`. */
  constructor(endpoints: readonly string[], views: KnownViews, noticeMs: number) {
    this.#noticeMs = noticeMs
    this.#endpoints = endpoints
    this.#views = views
  }

  /** The ID of the cluster in use. It is undefined until `choose` has found one. */
  get clusterId(): string | undefined {
    return this.#clusterId
  }

  /** The replacement of that cluster. It is undefined unless the server is fenced. */
  get replacement(): Replacement | undefined {
    return this.#replacement
  }

  /** Returns the URLs to query: the endpoints, the hosts that their clusters watch, and the other members of a recovery on those hosts. */
  targets(): string[] {
    const views = this.#endpointViews()
    const aliases = views.flatMap((view) => selfOf(view)?.clientUrls ?? [])
    const watched = views.flatMap(queriedUrls)
    const recovered = this.#views.all().filter((view) => watched.includes(view.url) && recoveryOf([view]))
    const urls = [...watched, ...clientUrlsOf(recovered)]
    // A server without TLS cannot prove that it holds the cluster's credentials.
    const scheme = this.#endpoints.some((url) => url.startsWith('https:')) ? 'https:' : 'http:'
    const others = [...new Set(urls)].filter((url) => isEndpoint(url) && url.startsWith(scheme) && !aliases.includes(url))
    return [...new Set([...this.#endpoints, ...others])]
  }

  /** Returns the URLs of the members of the cluster in use that do not respond. */
  silentMembers(): string[] {
    const members = clientUrlsOf(clusterIn(this.#endpointViews(), this.#clusterId))
    return this.targets().filter((url) => members.includes(url) && !this.#views.responded(url))
  }

  /**
   * Call it after each response, so that one response fences the server without a wait for the other members. `needsCheck` asks for a
   * query of all targets and a new choice, because a successor may be among the endpoints.
   */
  evaluate(): { records: PendingRecord[]; needsCheck: boolean } {
    const known = this.#replaced
    const records: PendingRecord[] = []
    this.#replaced = new Map()
    for (const view of this.#endpointViews()) {
      const replacement = this.#replacementOf(view, known.get(view.clusterId))
      if (replacement) this.#replaced.set(view.clusterId, replacement)
      const record = this.#missingRecord(view, replacement)
      if (record && this.#views.responded(view.url)) records.push({ ...record, url: view.url })
    }
    this.#use(this.#clusterId)
    records.push(...this.#undeliveredFences())
    const hasChanged = [...known.keys(), ...this.#replaced.keys()].some((id) => known.has(id) !== this.#replaced.has(id))
    return { records, needsCheck: hasChanged || clusterIn(this.#endpointViews(), this.#clusterId).length === 0 }
  }

  /** Chooses the cluster to use, and returns the records that follow from silence. Call it after every target has responded or timed out. */
  choose(check: CheckTimes): PendingRecord[] {
    const usable = this.#endpointViews().filter((view) => !this.#mustWait(view, check))
    const endpoints = usable.map((view) => ({
      view,
      responds: this.#views.responded(view.url),
      replacement: this.#replaced.get(view.clusterId) ?? this.#lastReplacementOf(view),
    }))
    const [replacedId] = this.#replaced.keys()
    this.#use(chooseCluster(endpoints, this.#clusterId) ?? replacedId ?? this.#clusterId)
    const responds = ({ url }: MemberView): boolean => this.#views.responded(url, check.endMs - check.startMs)
    const unfenced = usable.filter((view) => responds(view) && !this.#replaced.has(view.clusterId))
    const firstOfEach = unfenced.filter((view) => clusterIn(unfenced, view.clusterId)[0] === view)
    return firstOfEach.flatMap((own) => {
      const record = dueRecord(own, clusterIn(this.#viewsFor(own).views, own.clusterId).filter(responds), check.timeOfDayMs)
      return record ? [{ ...record, url: own.url }] : []
    })
  }

  /**
   * After a restore with etcd's own tools, one check that misses the old quorum proves nothing. If the old cluster runs, its API servers
   * need this time to record that it serves without the restored host.
   */
  #mustWait(view: MemberView, { endMs }: CheckTimes): boolean {
    if (!unrecordedOrigin([view])) return false
    const sinceMs = this.#restoresSeenAtMs.get(view.clusterId) ?? endMs
    this.#restoresSeenAtMs.set(view.clusterId, sinceMs)
    return endMs - sinceMs < this.#noticeMs
  }

  /** A successor counts even if it has stopped responding, but the last views of a cluster do not show that it still has its quorum. */
  #lastReplacementOf({ clusterId }: MemberView): Replacement | undefined {
    const replacement = replacementOf(clusterId, this.#endpointViews())
    return replacement?.hasYielded ? undefined : replacement
  }

  #endpointViews(): MemberView[] {
    return this.#endpoints.map((url) => this.#views.at(url)).filter((view) => view !== undefined)
  }

  /** Returns all views, and the fresh ones. It omits a new cluster on the first member's host, which has the same ID as `own`. */
  #viewsFor(own: MemberView): { views: MemberView[]; fresh: MemberView[] } {
    const views = this.#views.all().filter((view) => view.clusterId !== own.clusterId || view.kubernetesUid === own.kubernetesUid)
    return { views, fresh: views.filter(({ url }) => this.#views.responded(url, witnessMs)) }
  }

  /** A known replacement stays while its successor is unreachable. It changes for a later recovery, and not with the last response. */
  #replacementOf(own: MemberView, known: Replacement | undefined): Replacement | undefined {
    const { clusterId } = own
    const { views, fresh } = this.#viewsFor(own)
    const cluster = clusterIn(views, clusterId)
    // A member that was cut off can still list a host that has left since. A cluster there is only a copy.
    const watchLists = clusterIn(fresh, clusterId).map(queriedUrls)
    const isWatched = (url: string): boolean => this.#endpoints.includes(url) || watchLists.every((urls) => urls.includes(url))
    const witnesses = fresh.filter((view) => clusterIn(fresh, view.clusterId).some(({ url }) => isWatched(url)))
    const found = replacementOf(clusterId, views, witnesses)
    if (!known || isLifted(known, cluster) || !isWatched(known.endpoint)) return found
    // A restore that nobody confirmed replaces the cluster only while the records allow it. A member that was cut off has old ones.
    const successor = clusterIn(views, known.successorId)
    if (isUnconfirmed(successor) && !replacementOf(clusterId, views)) return found
    const isLater = found && ![storedReplacement(cluster), known].some((each) => each?.successorId === found.successorId)
    return isLater ? found : known
  }

  /** Returns the record that a cluster should have, but does not. */
  #missingRecord(view: MemberView, replacement: Replacement | undefined): KeyedRecord | undefined {
    if (replacement) {
      const { views, fresh } = this.#viewsFor(view)
      // Only a majority is sure to have the current member list.
      const isDue = !storedReplacement(clusterIn(views, view.clusterId)) && isMajority(clusterIn(fresh, view.clusterId))
      return isDue ? { key: replacementKey, record: replacement } : undefined
    }
    const recovery = recoveryOf([view])
    // Without this mark, a cluster that later shrinks would watch its former members again.
    if (recovery && !recovery.wasWhole && isWhole(view, recovery)) return { key: recoveryKey, record: { ...recovery, wasWhole: true } }
    return undefined
  }

  /** Returns the fences of clusters that must give way to this one, which they may not query. */
  #undeliveredFences(): PendingRecord[] {
    const [own] = clusterIn(this.#endpointViews(), this.#clusterId)
    if (!own) return []
    const rejected = reinstatementOf([own])?.replaced ?? []
    if (this.#views.all().every(({ clusterId }) => clusterId === own.clusterId)) return []
    const { views, fresh } = this.#viewsFor(own)
    return fresh.flatMap(({ url, clusterId, kubernetesUid }) => {
      if (clusterId === own.clusterId || kubernetesUid !== own.kubernetesUid || storedReplacement(clusterIn(views, clusterId))) return []
      // `unfence --force` could not store the fence in a cluster that it rejected.
      const wasRejected = rejected.includes(clusterId)
      const record = replacementOf(clusterId, views, wasRejected ? [own] : clusterIn(fresh, own.clusterId))
      const isDue = record && (wasRejected || (record.hasYielded && !this.#replacement))
      return isDue ? [{ url, key: replacementKey, record }] : []
    })
  }

  #use(clusterId: string | undefined): void {
    // A fence outlasts the last view of its cluster. Only a move to another cluster or a reinstatement ends it.
    const hasVanished = clusterId === this.#clusterId && clusterIn(this.#endpointViews(), clusterId).length === 0
    if (clusterId === undefined || hasVanished) return
    this.#clusterId = clusterId
    this.#replacement = this.#replaced.get(clusterId)
  }
}
