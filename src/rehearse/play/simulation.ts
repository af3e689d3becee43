/** Runs a copy on a virtual clock, with the SDK's runtime. */
import { setMaxListeners } from 'node:events'
import { isPodFinished } from '../../api/pods/pod-state.js'
import { sameJson } from '../../api/same-json.js'
import { hasReason, serviceUnavailable } from '../../api/status.js'
import type { Binding, Node, Pod, Service } from '../../api/types/core-v1.js'
import type { PodDisruptionBudget } from '../../api/types/policy-v1.js'
import type { RestRequest } from '../../apiserver/rest/context.js'
import { assert, messageOf, QuorateError } from '../../base/errors.js'
import { nextTurn } from '../../base/next-turn.js'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import type { Client } from '../../client/client.js'
import type { Lister } from '../../client/informer.js'
import type { InformerFactory } from '../../client/informers/informers.js'
import { resources } from '../../client/resources.js'
import { type Gap, objectsOfKind } from '../../copy/copy.js'
import type { Seed } from '../../copy/seed/seed.js'
import type { Shortlist } from '../../scheduler/framework/cycle.js'
import { bodyOf } from '../../sdk/runtime/activity.js'
import { masterUser } from '../../sdk/runtime/control-plane.js'
import { type Keys, type Runtime, startRuntime } from '../../sdk/runtime/runtime.js'
import { admissionOfCopy } from '../admission/chain.js'
import type { MissedInjection } from '../admission/new-pods.js'
import type { NodeTimings } from '../control-plane.js'
import type { Successors } from '../forecast/successors.js'
import type { Inventory } from '../inventory.js'
import type { Selections } from '../scenarios.js'
import { failsOn } from '../windows.js'
import { FailingPods } from './failing-pods.js'
import { Observer } from './observer.js'
import { neverReady, type Replacements } from './replacements.js'

/** The state from which a run starts. */
export interface Start {
  /** It can leave out workloads of the inventory, which the simulation then does not run. */
  readonly contents: Seed
  readonly inventory: Inventory
  /** All Services. The contents have only those of webhooks. */
  readonly services: readonly Service[]
  readonly atMs: number
  readonly controllers: readonly string[]
  readonly timings: NodeTimings
  readonly replacements: Replacements
  /** The source's pods whose replacements fail too. */
  readonly failingUids: ReadonlySet<string | undefined>
  readonly successors: Successors
  readonly keys: Keys
  /** The pods of manifests start on these nodes if they can. */
  readonly selections: Selections
}

/** Longer than the scheduler's retry of five minutes, the six minutes of a forced detach, and a Job's first six back-offs. */
const restAfterMs = 400_000
/** The longest back-off of a controller whose pods were rejected. */
const retryMsMax = 1_000_000
const waitMsMax = 48 * 3_600_000
/** A shutdown that takes longer than this counts as endless. */
const shutdownMsMax = 7 * 24 * 3_600_000
/** No component waits for this many turns of the event loop between two of its writes. */
const idleTurns = 12
/** Real controllers work concurrently, so their pods reach the scheduler in any order. */
const creationJitterMs = 200
/** A controller replaces a pod that a kubelet refuses without any back-off, so the cluster would never come to rest. */
const refusalsMax = 20
/** The binder's periodic pass reads every volume, and only repeats what its watches have triggered. */
const persistentVolumeSyncPeriodMs = 300_000
/** An informer renews its watch every few minutes, which would be a tenth of the work of a small cluster. */
const watchSeconds = 7 * 24 * 3_600
const revisionsMax = 2_000
const readOnly = serviceUnavailable('the copy is being rewound')
const userName = 'quorate-rehearse'

export class Simulation {
  readonly inventory: Inventory
  /** The pods of the inventory that it runs. */
  readonly firstPods: readonly Pod[]
  readonly gaps: readonly Gap[]
  readonly clock: VirtualClock
  readonly runtime: Runtime
  readonly client: Client
  readonly observer: Observer
  readonly nodes: Lister<Node>
  readonly pods: Lister<Pod>
  readonly budgets: Lister<PodDisruptionBudget>
  readonly replacements: Replacements
  readonly failingPods: FailingPods
  readonly selections: Selections
  /** Narrows the scheduler's choice while manifests are installed. */
  shortlist: Shortlist | undefined
  readonly #ending: AbortController
  /** The monotonic time until which something is known to be due, however quiet the cluster is. */
  #busyUntilMs = 0
  #restAfterMs = restAfterMs
  /** While it is set, writes wait for it and then fail. */
  #writeBlock: Promise<void> | undefined

  /** The seed decides all ties. */
  static async start(start: Start, seed: number): Promise<Simulation> {
    const { contents, controllers, timings, keys } = start
    const clock = new VirtualClock(start.atMs)
    const random = seededRandom(seed)
    const ending = new AbortController()
    const { signal } = ending
    setMaxListeners(0, signal)
    let simulation: Simulation | undefined
    const runtime = await startRuntime({
      contents,
      clock,
      keys,
      // A source that is itself a seeded test cluster has the UIDs that small seeds generate.
      seed: seed + 2 ** 30,
      controllers,
      controllerOptions: {
        ...timings,
        persistentVolumeSyncPeriodMs,
        skipsReplicaSetStatus: !controllers.includes('deployment-controller'),
      },
      isQuiet: true,
      sharesInformers: true,
      shortlist: (pod, feasible, ...rest) => simulation?.shortlist?.(pod, feasible, ...rest) ?? feasible,
      admission: admissionOfCopy({
        models: start.replacements.models,
        exemptScopes: start.replacements.exemptScopes,
        userName,
        onSubmitted: (pod) => simulation && simulation.#limitRefusals(pod),
        onAdmitted: (pod, missed) => simulation && simulation.#prepare(pod, missed),
      }),
      async intercept(rest, serve) {
        if (simulation && simulation.#writeBlock && rest.request.method !== 'GET') {
          await simulation.#writeBlock
          throw readOnly
        }
        if (rest.info.verb === 'watch') rest.request.query.set('timeoutSeconds', String(watchSeconds))
        if (simulation && rest.info.subresource === 'binding') await simulation.#failIfMisplaced(rest)
        if (!isPodOfController(rest)) return serve(rest)
        await clock.sleep(1 + Math.floor(random.next() * creationJitterMs), signal)
        await serve(rest).catch((error: unknown) => simulation && simulation.#noteRejection(rest, error))
      },
    })
    const client = runtime.clientAs(masterUser(userName), userName)
    const informers = runtime.running()[0]?.informers
    assert(informers, 'a single control plane has informers')
    simulation = new Simulation(start, { runtime, clock, client }, informers, ending)
    await informers.synced()
    await simulation.settle()
    return simulation
  }

  private constructor(
    start: Start,
    parts: Pick<Simulation, 'runtime' | 'clock' | 'client'>,
    informers: InformerFactory,
    ending: AbortController,
  ) {
    this.inventory = start.inventory
    this.firstPods = objectsOfKind<Pod>(start.contents.objects, 'v1', 'Pod').filter((pod) => !isPodFinished(pod))
    this.gaps = start.contents.gaps
    this.replacements = start.replacements
    this.selections = start.selections
    this.#ending = ending
    this.runtime = parts.runtime
    this.clock = parts.clock
    this.client = parts.client
    const [pods, nodes] = [informers.informer<Pod>(resources.pods), informers.informer<Node>(resources.nodes)]
    this.observer = new Observer(this.inventory, this.clock, pods)
    this.failingPods = new FailingPods(start.failingUids, pods)
    nodes.addHandler({ onUpdate: (node, old) => sameJson(node.spec, old.spec) || this.observer.noteChange() })
    this.pods = pods.lister
    this.nodes = nodes.lister
    this.budgets = informers.informer<PodDisruptionBudget>(resources.podDisruptionBudgets).lister
  }

  async stop(): Promise<void> {
    this.#ending.abort(new Error('the simulation has been stopped'))
    await this.runtime.stop()
  }

  /** Forgets everything that has been observed. */
  beginRun(): void {
    this.observer.reset()
    this.failingPods.reset()
    this.#busyUntilMs = 0
    this.#restAfterMs = restAfterMs
  }

  /** Makes the API server reject all writes that arrive during `work`. It responds only afterward, which saves their retries. */
  async withoutWrites(work: () => Promise<void>): Promise<void> {
    this.#writeBlock = work()
    await this.#writeBlock
    // A controller continues with the other writes that it had planned.
    await this.settle()
    this.#writeBlock = undefined
  }

  /** Resolves when all work that needs no time is done. */
  async settle(): Promise<void> {
    const { activity } = this.runtime
    for (let turns = 0, count = activity.count; turns < idleTurns; turns++) {
      await nextTurn()
      if (activity.count !== count) [turns, count] = [0, activity.count]
    }
  }

  /** Unlike the clock's own method, this finishes all work before each timer, so a large cluster is no slower than a small one. */
  async advance(ms: number): Promise<void> {
    const { clock } = this
    const endMs = clock.now() + ms
    await this.settle()
    while (clock.now() < endMs) {
      await clock.advance(Math.min(endMs, clock.nextDue() ?? endMs) - clock.now())
      await this.settle()
    }
    await this.#compact()
  }

  /** Advances in steps until `isDone` returns true. Returns false if the cluster comes to rest first. */
  async advanceUntil(isDone: () => boolean | Promise<boolean>, stepMs: number): Promise<boolean> {
    const { clock, observer } = this
    const startMs = clock.monotonic()
    let shutdownMs = 0
    while (!(await isDone())) {
      const isQuiet = clock.monotonic() > Math.max(this.#busyUntilMs, Math.max(startMs, observer.changedAtMs) + this.#restAfterMs)
      if (isQuiet && (shutdownMs > shutdownMsMax || !this.#hasShutdown())) return false
      if (isQuiet) shutdownMs += stepMs
      if (clock.monotonic() > startMs + shutdownMs + waitMsMax)
        throw new QuorateError('CopyUnstable', 'the copy is still replacing pods after two days of simulated time', {
          remedy: 'Run "quorate doctor" on the source, and fix the workload whose pods keep failing.',
        })
      await this.advance(stepMs)
    }
    return true
  }

  async advanceUntilRest(): Promise<void> {
    await this.advanceUntil(() => false, 30_000)
  }

  /** Keeps the cluster from counting as at rest for this long. */
  expectChangeIn(ms: number): void {
    this.#busyUntilMs = Math.max(this.#busyUntilMs, this.clock.monotonic() + ms + 60_000)
  }

  /** Keeps the cluster from counting as at rest during any pause of up to this length. */
  allowPausesOf(ms: number): void {
    this.#restAfterMs = Math.max(this.#restAfterMs, ms + 60_000)
  }

  /** The store would otherwise keep every version of every pod for up to ten minutes. */
  async #compact(): Promise<void> {
    const { store } = this.runtime
    const revision = await store.revision()
    if (revision < store.compactedRevision + revisionsMax) return
    await store.compact(revision)
  }

  /** Returns true if a kubelet is still stopping a pod. A pod on a lost node terminates forever. */
  #hasShutdown(): boolean {
    return this.observer.stoppingPods().some(({ metadata, spec }) => {
      // A webhook without a server can keep the kubelet from deleting a pod that it has killed.
      const isOverdue = this.clock.now() > Date.parse(metadata.deletionTimestamp ?? '') + restAfterMs
      return !isOverdue && this.runtime.isRunningNode(spec?.nodeName ?? '')
    })
  }

  #limitRefusals(pod: Pod): void {
    const { refusals } = this.observer.historyOf(pod)
    if (refusals.length >= refusalsMax) throw new Error(refusals.at(-1))
  }

  #prepare(pod: Pod, missed: MissedInjection | undefined): void {
    if (missed) this.observer.noteMissedInjection(pod, missed)
    this.allowPausesOf(this.replacements.prepare(pod, this.failingPods.passOn(pod)) * 1000)
  }

  /** Scripts a pod before its kubelet sees it. */
  async #failIfMisplaced({ request, info: { namespace, name } }: RestRequest): Promise<void> {
    const pod = this.pods.get(`${namespace}/${name}`)
    const node = this.nodes.get(bodyOf<Binding>([await request.body()])?.target?.name ?? '')
    if (!pod || !failsOn(node, pod, this)) return
    await this.client.resource(resources.pods).patch(namespace, name, { type: 'merge', body: { metadata: { annotations: neverReady } } })
  }

  async #noteRejection({ request, info }: RestRequest, error: unknown): Promise<never> {
    const metadata = { ...bodyOf<Pod>([await request.body()])?.metadata, namespace: info.namespace }
    // A StatefulSet's controller can repeat a creation before its cache has the pod.
    if (!hasReason(error, 'AlreadyExists')) this.observer.historyOf({ metadata }).rejection = messageOf(error)
    this.#restAfterMs = Math.max(this.#restAfterMs, retryMsMax)
    throw error
  }
}

function isPodOfController({ info, user }: RestRequest): boolean {
  return info.verb === 'create' && info.resource === 'pods' && !info.subresource && user.name !== userName
}
