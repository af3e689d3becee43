/** Watches the resources that the dashboard shows. The objects stay readable while the API is down. */
import { findCondition } from '../../api/conditions.js'
import { type GroupVersionResource, keyOf, type KubeObject } from '../../api/object.js'
import { StatusError } from '../../api/status.js'
import type { Lease } from '../../api/types/coordination-v1.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import type { EndpointSlice } from '../../api/types/discovery-v1.js'
import type { PodDisruptionBudget } from '../../api/types/policy-v1.js'
import type { Clock } from '../../base/clock.js'
import { silentLogger } from '../../base/logger.js'
import type { Client } from '../../client/client.js'
import type { Informer, Lister } from '../../client/informer.js'
import { type InformerFactory, informerFactory } from '../../client/informers/informers.js'
import { resources } from '../../client/resources.js'
import { controllerOf } from '../../api/owner.js'
import { isMirrorPod, isPodFinished } from '../../api/pods/pod-state.js'

interface Watched {
  /** The plural name for the user. */
  readonly noun: string
  readonly factory: InformerFactory
  readonly informer: Pick<Informer<KubeObject>, 'synced'>
  isForbidden: boolean
}

/** The timeline asks about a deleted pod in its next picture, so only the latest ones are remembered. */
const evictedPodsMax = 10_000

export class ApiCache {
  readonly client: Client
  readonly nodes: Lister<Node>
  readonly pods: Lister<Pod>
  readonly leases: Lister<Lease>
  readonly slices: Lister<EndpointSlice>
  readonly budgets: Lister<PodDisruptionBudget>
  /** It rises whenever the endpoints or ports of a Service change. */
  endpointChanges = 0
  readonly #clock: Clock
  readonly #isRemote: boolean
  readonly #watched: Watched[] = []
  readonly #renewedAtMs = new Map<string, number>()
  /** The UIDs of evicted pods that no longer exist, from the oldest to the newest. */
  readonly #evictedPods = new Set<string | undefined>()

  constructor(client: Client, clock: Clock, { isRemote = false }: { readonly isRemote?: boolean } = {}) {
    this.client = client
    this.#clock = clock
    this.#isRemote = isRemote
    const pods = this.#watch<Pod>(resources.pods, 'pods', trimPod)
    pods.addIndex('node', (pod) => (isPodFinished(pod) ? [] : [pod.spec?.nodeName ?? '']))
    pods.addIndex('owner', (pod) => [controllerOf(pod)?.uid ?? ''])
    pods.addIndex('mirror', (pod) => (isMirrorPod(pod) ? [pod.metadata.namespace ?? ''] : []))
    pods.addHandler({ onDelete: (pod) => this.#rememberEviction(pod) })
    const leases = this.#watch<Lease>(resources.leases, 'Leases')
    leases.addHandler({
      onUpdate: (lease, old) => {
        if (lease.spec?.renewTime !== old.spec?.renewTime) this.#renewedAtMs.set(keyOf(lease), clock.now())
      },
      onDelete: (lease) => this.#renewedAtMs.delete(keyOf(lease)),
    })
    this.pods = pods.lister
    this.leases = leases.lister
    this.nodes = this.#watch<Node>(resources.nodes, 'nodes', (node) => delete node.status?.images).lister
    const slices = this.#watch<EndpointSlice>(resources.endpointSlices, 'EndpointSlices')
    const countChange = (): void => void this.endpointChanges++
    slices.addHandler({ onAdd: countChange, onUpdate: countChange, onDelete: countChange })
    this.slices = slices.lister
    this.budgets = this.#watch<PodDisruptionBudget>(resources.podDisruptionBudgets, 'PodDisruptionBudgets').lister
    for (const { factory } of this.#watched) factory.start()
  }

  /** Returns the pods of a node that have not finished. */
  podsOn(node: string): readonly Pod[] {
    return this.pods.by('node', node)
  }

  unscheduledPods(): readonly Pod[] {
    return this.podsOn('')
  }

  /** Returns whether Kubernetes has evicted a pod because of a taint of its node. `pod` can be an earlier version. */
  wasEvicted(pod: Pod): boolean {
    const current = this.pods.get(keyOf(pod))
    return current && current.metadata.uid === pod.metadata.uid ? isEvicted(current) : this.#evictedPods.has(pod.metadata.uid)
  }

  podsOf(ownerUid: string): readonly Pod[] {
    return this.pods.by('owner', ownerUid)
  }

  /** Returns the mirror pods of a control plane component, which kubeadm marks with this label. */
  staticPods(component: string): Pod[] {
    return this.pods.by('mirror', 'kube-system').filter(({ metadata }) => metadata.labels?.component === component)
  }

  /** As in leader election, a renewal counts from when it was seen, because the holder's clock may differ from this machine's. */
  renewedAtMs(lease: Lease): number {
    return this.#renewedAtMs.get(keyOf(lease)) ?? Math.min(this.#clock.now(), Date.parse(lease.spec?.renewTime ?? '') || 0)
  }

  heartbeatAtMs(node: string): number | undefined {
    const lease = this.leases.get(`kube-node-lease/${node}`)
    return lease && this.renewedAtMs(lease)
  }

  /** Returns the resources that have not been listed yet. */
  missing(): { readonly noun: string; readonly isForbidden: boolean }[] {
    return this.#watched.filter(({ informer }) => !informer.synced)
  }

  retryNow(): void {
    for (const { factory } of this.#watched) factory.retryNow()
  }

  close(): Promise<void> {
    for (const { factory } of this.#watched) factory.stop()
    return this.client.close()
  }

  #rememberEviction(pod: Pod): void {
    if (!isEvicted(pod)) return
    this.#evictedPods.add(pod.metadata.uid)
    const [oldest] = this.#evictedPods
    if (this.#evictedPods.size > evictedPodsMax) this.#evictedPods.delete(oldest)
  }

  #watch<T extends KubeObject>(resource: GroupVersionResource, noun: string, trim?: (object: T) => void): Informer<T> {
    const factory = informerFactory({
      client: this.client,
      clock: this.#clock,
      logger: silentLogger,
      listsInPages: this.#isRemote,
      transform(object) {
        delete object.metadata.managedFields
        trim?.(object as T)
      },
      onError(error) {
        watched.isForbidden = error instanceof StatusError && error.code === 403
      },
    })
    const informer = factory.informer<T>(resource)
    const watched: Watched = { noun, factory, informer, isForbidden: false }
    this.#watched.push(watched)
    return informer
  }
}

/** The controller sets this condition before it deletes the pod (KEP-3329). */
function isEvicted(pod: Pod): boolean {
  const { status, reason } = findCondition(pod, 'DisruptionTarget') ?? {}
  return status === 'True' && reason === 'DeletionByTaintManager'
}

/** A large cluster has tens of thousands of pods, and most of a pod is a spec that the dashboard does not show. */
function trimPod(pod: Pod): void {
  if (!pod.spec || isMirrorPod(pod)) return
  const { nodeName, tolerations, containers, initContainers } = pod.spec
  const named = ({ name }: { readonly name: string }): { name: string } => ({ name })
  pod.spec = { nodeName, tolerations, containers: containers.map(named), initContainers: initContainers?.map(named) }
  delete pod.metadata.annotations
}
