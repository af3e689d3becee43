/**
 * Runs one pod of a DaemonSet on each eligible node, and rolls out template changes within maxUnavailable or maxSurge. plan.ts makes the
 * decisions, and this file carries them out.
 */
import { keyOf } from '../../api/object.js'
import { labelSelectorOf, type Selector } from '../../api/selectors/label.js'
import type { ControllerRevision, DaemonSet } from '../../api/types/apps-v1.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { claimObjects, liveOwner } from '../common/claim.js'
import { Expectations } from '../common/expectations.js'
import { controllerOf, orphansOf, ownerIndex, ownerIndexValues } from '../../api/owner.js'
import { Pace, paced } from '../common/pace.js'
import { sameJson } from '../../api/same-json.js'
import { msUntilAvailable } from '../../api/pods/pod-state.js'
import { indexPodsByNode, podsOnNode } from '../common/pods-by-node.js'
import type { Controller, Outcome, View } from '../controller.js'
import { deleteRevisions, ownRevisions, revisionLabel } from '../history/history.js'
import { daemonSetKind, podsByNode } from './daemon-pods.js'
import { FailedPodsBackoff } from './failed-pods.js'
import { type Placement, placementOf } from './nodes.js'
import { daemonSetStatus, manage, rollingUpdate, type SyncSnapshot } from './plan.js'
import { syncNodes, eventRecorderFor } from './pod-writer.js'
import { ensureCurrentRevision } from './revision.js'

export function daemonSetController(): Controller {
  let state: State | undefined
  const stateOf = (view: View) => (state ??= new State(view))
  return {
    name: 'daemonset-controller',
    workers: 2,
    watches: [
      { resource: resources.daemonSets, toKeys: (object) => [keyOf(object)], forget: (key, view) => stateOf(view).forget(key) },
      { resource: resources.pods, toKeys: (object, view, change) => keysOfPod(object as Pod, view, change, stateOf(view)) },
      {
        resource: resources.nodes,
        toKeys: (object, view, change) => (change === 'delete' ? [] : keysOfNode(object as Node, view, stateOf(view))),
        changed: (object, old) => affectsPlacement(object as Node, old as Node),
      },
      { resource: resources.controllerRevisions, toKeys: (object) => keysOfOwned(object as ControllerRevision) },
    ],
    start(view) {
      state = new State(view)
      view.informer<Pod>(resources.pods).addIndex(ownerIndex, ownerIndexValues)
      indexPodsByNode(view)
      view.informer<ControllerRevision>(resources.controllerRevisions).addIndex(ownerIndex, ownerIndexValues)
    },
    async reconcile(key, view) {
      const set = view.lister<DaemonSet>(resources.daemonSets).get(key)
      if (!set) return
      return new DaemonSetSync(key, set, view, stateOf(view)).run()
    },
  }
}

interface Compiled {
  readonly uid: string | undefined
  readonly generation: number | undefined
  readonly selector: Selector
  readonly placement: (node: Node) => Placement
}

/** The state that persists between reconciles. */
class State {
  readonly expectations: Expectations
  readonly pace: Pace
  readonly failed: FailedPodsBackoff
  readonly #compiled = new Map<string, Compiled>()

  constructor(view: View) {
    this.expectations = new Expectations(view.clock)
    this.pace = new Pace(view.clock)
    this.failed = new FailedPodsBackoff(view.clock)
  }

  /** Returns the DaemonSet's compiled selector and placement rule, cached until its spec changes. */
  compiled(set: DaemonSet): Compiled {
    const key = keyOf(set)
    const { uid, generation } = set.metadata
    let known = this.#compiled.get(key)
    if (!known || known.uid !== uid || known.generation !== generation) {
      known = { uid, generation, selector: labelSelectorOf(set.spec?.selector), placement: placementOf(set) }
      this.#compiled.set(key, known)
    }
    return known
  }

  forget(key: string): void {
    this.expectations.forget(key)
    this.pace.forget(key)
    this.#compiled.delete(key)
  }
}

function keysOfPod(pod: Pod, view: View, change: 'add' | 'update' | 'delete', state: State): readonly string[] {
  const controller = controllerOf(pod)
  const { namespace = '', name = '', labels } = pod.metadata
  if (!controller) {
    if (change === 'delete') return []
    const sets = view.lister<DaemonSet>(resources.daemonSets).list(namespace)
    return sets.filter((set) => state.compiled(set).selector.matches(labels)).map(keyOf)
  }
  if (controller.kind !== 'DaemonSet') return []
  const key = `${namespace}/${controller.name}`
  if (change === 'add' && view.lister(resources.daemonSets).get(key)?.metadata.uid === controller.uid) state.expectations.created(key)
  if (change === 'delete' || pod.metadata.deletionTimestamp) state.expectations.deleted(key, name)
  return paced([key], view, state.pace)
}

/**
 * Returns the DaemonSets that must create or delete a pod on the node, or whose pod there may no longer be misscheduled. Other node changes
 * reach the status at the next sync. A deleted node is noticed when its pod is deleted.
 */
function keysOfNode(node: Node, view: View, state: State): readonly string[] {
  const onNode = new Set(podsOnNode(view, node.metadata.name ?? '').map((pod) => controllerOf(pod)?.uid))
  const isConcerned = (set: DaemonSet) => {
    const { run, stay } = state.compiled(set).placement(node)
    return onNode.has(set.metadata.uid) ? !stay || (set.status?.numberMisscheduled ?? 0) > 0 : run
  }
  return view.lister<DaemonSet>(resources.daemonSets).list().filter(isConcerned).map(keyOf)
}

function keysOfOwned(revision: ControllerRevision): readonly string[] {
  const controller = controllerOf(revision)
  return controller?.kind === 'DaemonSet' ? [`${revision.metadata.namespace}/${controller.name}`] : []
}

/** Only labels and taints decide where daemon pods go; heartbeats do not. */
function affectsPlacement(node: Node, old: Node): boolean {
  return !sameJson(node.metadata.labels, old.metadata.labels) || !sameJson(node.spec?.taints, old.spec?.taints)
}

/** One reconcile of one DaemonSet. */
class DaemonSetSync {
  readonly #key: string
  readonly #set: DaemonSet
  readonly #view: View
  readonly #state: State

  constructor(key: string, set: DaemonSet, view: View, state: State) {
    this.#key = key
    this.#set = set
    this.#view = view
    this.#state = state
  }

  async run(): Promise<Outcome | void> {
    const set = this.#set
    const { selector, placement } = this.#state.compiled(set)
    if (selector.empty) {
      const message = 'This daemon set is selecting all pods. A non-empty selector is required.'
      return eventRecorderFor(this.#view, set)('Warning', 'SelectingAll', message)
    }
    if (set.metadata.deletionTimestamp) return
    const settled = this.#state.expectations.satisfied(this.#key)
    const revisions = await ownRevisions(this.#view, {
      object: set,
      kind: daemonSetKind,
      resource: resources.daemonSets,
      selector,
    })
    const current = await ensureCurrentRevision(this.#view, set, revisions)
    const hash = current.metadata.labels?.[revisionLabel] ?? ''
    const claimed = await this.#claim(selector)
    const nodes = this.#view.lister<Node>(resources.nodes).list()
    this.#state.pace.ran(this.#key, nodes.length + claimed.length)
    const snapshot = { set, nodes, pods: podsByNode(claimed), placement, hash, nowMs: this.#view.clock.now() }
    let failure: unknown
    let retryMs: number | undefined
    if (settled) {
      try {
        retryMs = await this.#syncPods(snapshot)
        await this.#cleanupHistory(revisions, current, claimed)
      } catch (error) {
        failure = error
      }
    }
    await this.#updateStatus(snapshot, settled)
    if (failure !== undefined) throw failure
    return this.#requeue(claimed, retryMs)
  }

  async #claim(selector: Selector): Promise<Pod[]> {
    const set = this.#set
    const pods = this.#view.lister<Pod>(resources.pods)
    return claimObjects(this.#view.client, {
      owner: set,
      ownerKind: daemonSetKind,
      resource: resources.pods,
      candidates: [...pods.by(ownerIndex, set.metadata.uid ?? ''), ...pods.by(ownerIndex, orphansOf(set.metadata.namespace ?? ''))],
      matches: (pod) => selector.matches(pod.metadata.labels ?? {}),
      mayAdopt: liveOwner(this.#view.client, resources.daemonSets, set),
    })
  }

  /** Creates and deletes pods. Returns the delay until the next failed pod may be replaced. */
  async #syncPods(snapshot: SyncSnapshot): Promise<number | undefined> {
    let retryMs: number | undefined
    const recordEvent = eventRecorderFor(this.#view, this.#set)
    const managed = manage(snapshot, (_pod, node) => {
      const nodeUid = this.#view.lister<Node>(resources.nodes).get(node)?.metadata.uid
      const wait = this.#state.failed.waitMs(`${this.#set.metadata.uid}/${this.#set.status?.observedGeneration ?? 0}/${nodeUid}`)
      if (wait > 0) retryMs = Math.min(wait, retryMs ?? wait)
      return wait === 0
    })
    for (const { metadata, status, spec } of managed.ended) {
      const what = `daemon pod ${metadata.namespace}/${metadata.name} on node ${spec?.nodeName}`
      if (status?.phase === 'Failed') recordEvent('Warning', 'FailedDaemonPod', `Found failed ${what}, will try to kill it`)
      else recordEvent('Normal', 'SucceededDaemonPod', `Found succeeded ${what}, will try to delete it`)
    }
    const writing = { view: this.#view, set: this.#set, key: this.#key, hash: snapshot.hash, expectations: this.#state.expectations }
    await syncNodes(writing, managed)
    if (managed.create.length === 0 && managed.delete.length === 0) await syncNodes(writing, rollingUpdate(snapshot))
    return retryMs
  }

  /** Deletes old revisions beyond the limit, oldest first, but none that a pod still has. */
  async #cleanupHistory(revisions: readonly ControllerRevision[], current: ControllerRevision, pods: readonly Pod[]): Promise<void> {
    const old = revisions.filter((each) => each.metadata.name !== current.metadata.name)
    const beyond = old.length - (this.#set.spec?.revisionHistoryLimit ?? 10)
    if (beyond <= 0) return
    const live = new Set(pods.map((pod) => pod.metadata.labels?.[revisionLabel]))
    const unused = old.filter((each) => !live.has(each.metadata.labels?.[revisionLabel]))
    await deleteRevisions(this.#view, unused.slice(0, beyond))
  }

  async #updateStatus(snapshot: SyncSnapshot, settled: boolean): Promise<void> {
    const status = daemonSetStatus(snapshot, settled)
    if (sameJson(status, this.#set.status)) return
    await this.#view.client.resource<DaemonSet>(resources.daemonSets).updateStatus({ ...this.#set, status })
  }

  /** Requeues for the time when a pod becomes available or a backoff expires, because neither causes a watch event. */
  #requeue(pods: readonly Pod[], retryMs: number | undefined): Outcome | undefined {
    const waits = retryMs === undefined ? [] : [retryMs]
    const minReadySeconds = this.#set.spec?.minReadySeconds ?? 0
    if (minReadySeconds > 0) {
      const now = this.#view.clock.now()
      for (const pod of pods) {
        const wait = msUntilAvailable(pod, minReadySeconds, now)
        if (wait !== undefined) waits.push(wait)
      }
    }
    return waits.length > 0 ? { requeueAfterMs: waits.reduce((least, each) => Math.min(least, each)) } : undefined
  }
}
