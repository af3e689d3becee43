/** An API server's decisions about its etcd endpoints: whom to query, which cluster to use, and whether it is fenced. It does no I/O. */
import { chooseCluster } from './choose-cluster.js'
import {
  clientUrlsOf,
  clusterIn,
  isLifted,
  isMajority,
  isWhole,
  recoveryOf,
  reinstatementOf,
  selfOf,
  storedReplacement,
  watchedUrls,
} from './cluster-views.js'
import type { MemberView } from './member-view.js'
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

/** An older view cannot prove a replacement, because its host may have joined another cluster since. */
const witnessMs = 1_000

export class FenceState {
  readonly #endpoints: readonly string[]
  readonly #views: KnownViews
  /** The replaced clusters among the endpoints, by ID. */
  #replaced = new Map<string, Replacement>()
  #clusterId: string | undefined
  #replacement: Replacement | undefined

  constructor(endpoints: readonly string[], views: KnownViews) {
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
    const watched = views.flatMap((view) => watchedUrls([view]))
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

  /** Chooses the cluster to use. Call it after every target has responded or timed out. */
  choose(): void {
    const endpoints = this.#endpointViews().map((view) => ({
      view,
      responds: this.#views.responded(view.url),
      replacement: this.#replaced.get(view.clusterId) ?? replacementOf(view.clusterId, this.#endpointViews()),
    }))
    const [replacedId] = this.#replaced.keys()
    this.#use(chooseCluster(endpoints, this.#clusterId) ?? replacedId ?? this.#clusterId)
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
    const watchLists = clusterIn(fresh, clusterId).map((view) => watchedUrls([view]))
    const isWatched = (url: string): boolean => this.#endpoints.includes(url) || watchLists.every((urls) => urls.includes(url))
    const witnesses = fresh.filter((view) => clusterIn(fresh, view.clusterId).some(({ url }) => isWatched(url)))
    const found = replacementOf(clusterId, views, witnesses)
    if (!known || isLifted(known, cluster) || !isWatched(known.endpoint)) return found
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

  /** Returns the fences that `unfence --force` could not store. The rejected cluster may no longer query this one. */
  #undeliveredFences(): PendingRecord[] {
    const [own] = clusterIn(this.#endpointViews(), this.#clusterId)
    const rejected = own && reinstatementOf([own])?.replaced
    if (!rejected) return []
    const { views, fresh } = this.#viewsFor(own)
    return fresh.flatMap(({ url, clusterId, kubernetesUid }) => {
      const isDue = rejected.includes(clusterId) && kubernetesUid === own.kubernetesUid && !storedReplacement(clusterIn(views, clusterId))
      const record = isDue ? replacementOf(clusterId, views, [own]) : undefined
      return record ? [{ url, key: replacementKey, record }] : []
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
