/** An API server's decisions about its etcd endpoints: whom to query, which cluster to use, and whether it is fenced. It does no I/O. */
import { chooseCluster } from './choose-cluster.js'
import {
  type Cluster,
  clusterIn,
  isLifted,
  isWhole,
  membersOf,
  recoveryOf,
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

  /** Returns the URLs to query: the endpoints, and the hosts that their clusters watch. */
  targets(): string[] {
    const views = this.#endpointViews()
    const aliases = views.flatMap((view) => selfOf(view)?.clientUrls ?? [])
    // A server without TLS cannot prove that it holds the cluster's credentials.
    const scheme = this.#endpoints.some((url) => url.startsWith('https:')) ? 'https:' : 'http:'
    const others = views.flatMap((view) => watchedUrls([view])).filter((url) => isEndpoint(url) && url.startsWith(scheme))
    return [...new Set([...this.#endpoints, ...others.filter((url) => !aliases.includes(url))])]
  }

  /** Returns the URLs of the members of the cluster in use that do not respond. */
  silentMembers(): string[] {
    const members = membersOf(clusterIn(this.#endpointViews(), this.#clusterId)).flatMap(({ clientUrls }) => clientUrls)
    return this.targets().filter((url) => members.includes(url) && !this.#views.responded(url))
  }

  /**
   * Call it after each response, so that one response fences the server without a wait for the other members. `needsCheck` asks for a
   * query of all targets and a new choice, because a successor may be among the endpoints.
   */
  evaluate(): { records: PendingRecord[]; needsCheck: boolean } {
    const views = this.#views.all()
    const witnesses = views.filter(({ url }) => this.#views.responded(url, witnessMs))
    const known = this.#replaced
    const records: PendingRecord[] = []
    this.#replaced = new Map()
    for (const view of this.#endpointViews()) {
      const cluster = clusterIn(views, view.clusterId)
      const replacement = latestReplacement(cluster, known.get(view.clusterId), replacementOf(view.clusterId, views, witnesses))
      if (replacement) this.#replaced.set(view.clusterId, replacement)
      const record = missingRecord(view, cluster, replacement)
      if (record && this.#views.responded(view.url)) records.push({ ...record, url: view.url })
    }
    this.#use(this.#clusterId)
    const hasChanged = [...known.keys(), ...this.#replaced.keys()].some((id) => known.has(id) !== this.#replaced.has(id))
    return { records, needsCheck: hasChanged || clusterIn(this.#endpointViews(), this.#clusterId).length === 0 }
  }

  /** Chooses the cluster to use. Call it after every target has responded or timed out. */
  choose(): void {
    const endpoints = this.#endpointViews().map((view) => ({
      view,
      responds: this.#views.responded(view.url),
      replacement: this.#replaced.get(view.clusterId) ?? replacementOf(view.clusterId, this.#views.all()),
    }))
    const [replacedId] = this.#replaced.keys()
    this.#use(chooseCluster(endpoints, this.#clusterId) ?? replacedId ?? this.#clusterId)
  }

  #endpointViews(): MemberView[] {
    return this.#endpoints.flatMap((url) => this.#views.at(url) ?? [])
  }

  #use(clusterId: string | undefined): void {
    // A fence outlasts the last view of its cluster. Only a move to another cluster or a reinstatement ends it.
    const hasVanished = clusterId === this.#clusterId && clusterIn(this.#endpointViews(), clusterId).length === 0
    if (clusterId === undefined || hasVanished) return
    this.#clusterId = clusterId
    this.#replacement = this.#replaced.get(clusterId)
  }
}

/** A known replacement stays while its successor is unreachable. It changes for a later recovery, and not with the last response. */
function latestReplacement(cluster: Cluster, known: Replacement | undefined, found: Replacement | undefined): Replacement | undefined {
  if (!known || isLifted(known, cluster)) return found
  const isLater = found && ![storedReplacement(cluster), known].some((each) => each?.successorId === found.successorId)
  return isLater ? found : known
}

/** Returns the record that a cluster should have, but does not. */
function missingRecord(view: MemberView, cluster: Cluster, replacement: Replacement | undefined): KeyedRecord | undefined {
  if (replacement) return storedReplacement(cluster) ? undefined : { key: replacementKey, record: replacement }
  const recovery = recoveryOf([view])
  // Without this mark, a cluster that later shrinks would watch its former members again.
  if (recovery && !recovery.wasWhole && isWhole(view, recovery)) return { key: recoveryKey, record: { ...recovery, wasWhole: true } }
  return undefined
}
