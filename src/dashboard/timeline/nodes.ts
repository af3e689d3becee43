/** Follows failed nodes through NotReady and the eviction of their pods until they recover. */
import { counted } from '../../base/counted.js'
import { parseDurationMs } from '../../base/duration.js'
import type { NodeView, Step } from '../model.js'
import { type HostFailure, hostFailure } from '../view/nodes.js'
import type { Picture } from '../view/picture.js'
import { LostPods } from './lost-pods.js'
import { graceSetting } from './settings.js'
import type { Detector, Tracker } from './tracker.js'

type Failure = HostFailure | 'silent' | 'not-ready'

/** The verbs for one node and for several. */
const verbs: Readonly<Record<Failure, readonly [string, string]>> = {
  off: ['goes down', 'go down'],
  paused: ['is paused', 'are paused'],
  partitioned: ['is cut off from the network', 'are cut off from the network'],
  silent: ['stops sending heartbeats', 'stop sending heartbeats'],
  'not-ready': ['reports that it is not ready', 'report that they are not ready'],
}

/** The nodes of a zone fail one after another. Those that follow within this time share their steps. */
const sameFailureMs = 1_000

export function nodeFailures(): Detector {
  let groups: NodeGroup[] = []
  return (before, now) => {
    groups = groups.filter((group) => !group.isOver)
    const started: NodeGroup[] = []
    for (const node of now.nodes.values()) {
      const failure = newFailure(before.nodes.get(node.name), node)
      if (!failure || groups.some((group) => group.explains(node, failure, now))) continue
      let group = groups.find((each) => each.accepts(failure, now.nowMs))
      if (!group) {
        group = new NodeGroup(failure, now.nowMs)
        groups.push(group)
        started.push(group)
      }
      group.add(node.name, now)
    }
    return started
  }
}

/** Detects the paused or partitioned nodes that go down. Kubernetes notices no difference, so its reactions stay with the first failure. */
export const powerLosses: Detector = (before, now) => {
  const wasUnreachable = (name: string): boolean => ['paused', 'partitioned'].includes(hostFailure(before.nodes.get(name)) ?? '')
  const names = [...now.nodes.values()].filter(({ name, power }) => power === 'off' && wasUnreachable(name)).map(({ name }) => name)
  if (names.length === 0) return []
  const step: Step = { id: 'failure', kind: 'failure', title: failureTitle(names, 'off'), phase: 'done' }
  return [{ key: `power/${now.nowMs}`, steps: () => [step] }]
}

function failureTitle(names: readonly string[], failure: Failure): string {
  return `${nounOf(names)} ${verbs[failure][names.length > 1 ? 1 : 0]}`
}

function nounOf(names: readonly string[]): string {
  return names.length > 2 ? `${names[0]} and ${counted(names.length - 1, 'other node')}` : names.join(' and ')
}

function newFailure(before: NodeView | undefined, now: NodeView): Failure | undefined {
  if (!before || hostFailure(before)) return undefined
  if (hostFailure(now)) return hostFailure(now)
  if (!before.isReady || before.isSilent) return undefined
  return now.isSilent ? 'silent' : now.isReady === false ? 'not-ready' : undefined
}

class NodeGroup implements Tracker {
  readonly key: string
  isOver = false
  readonly #failure: Failure
  readonly #names = new Set<string>()
  readonly #pods = new LostPods()
  #failedAtMs: number
  #wasNotReady = false
  /** A controller manager that takes over gives every node a full grace period. */
  #manager: { readonly holder: string | undefined; readonly sinceMs: number } | undefined

  constructor(failure: Failure, nowMs: number) {
    this.key = `nodes/${failure}/${nowMs}`
    this.#failure = failure
    this.#failedAtMs = nowMs
  }

  accepts(failure: Failure, nowMs: number): boolean {
    return failure === this.#failure && nowMs - this.#failedAtMs < sameFailureMs
  }

  /** A node that has just been started can turn NotReady because of this failure, or go down again before Kubernetes has seen it. */
  explains(node: NodeView, failure: Failure, now: Picture): boolean {
    return this.#names.has(node.name) && (failure === 'silent' || failure === 'not-ready' || !this.#hasHeartbeat(node, now))
  }

  add(name: string, now: Picture): void {
    this.#names.add(name)
    this.#pods.add(name, now)
    this.#failedAtMs = now.nowMs
  }

  steps(now: Picture): Step[] {
    const names = [...this.#names]
    const nodes = names.flatMap((name) => now.nodes.get(name) ?? [])
    const isSeveral = names.length > 1
    const noun = nounOf(names)
    const isBack = nodes.every((node) => !hostFailure(node) && this.#hasHeartbeat(node, now))
    const hasRecovered = isBack && nodes.every((node) => isWhole(node, now))
    const hasStarted = nodes.some((node) => !hostFailure(node) && (this.#failure !== 'silent' || isBack))
    const isOpen = this.accepts(this.#failure, now.nowMs)
    this.isOver = hasRecovered && !isOpen
    const failure: Step = {
      id: 'failure',
      kind: 'failure',
      title: failureTitle(names, this.#failure),
      phase: isOpen ? 'running' : 'done',
    }
    const recovery: Step = {
      id: 'recovery',
      kind: 'recovery',
      title: `${noun} ${isSeveral ? 'recover' : 'recovers'}`,
      ...(nodes.length === 0
        ? { phase: 'skipped', detail: 'Removed from the cluster.' }
        : { phase: hasRecovered ? 'done' : hasStarted ? 'running' : 'upcoming' }),
    }
    const registered = nodes.filter(({ isReady }) => isReady !== undefined)
    if (nodes.length > 0 && nodes.every(({ role }) => role === 'etcd')) return [failure, recovery]
    this.#wasNotReady ||= registered.length > 0 && registered.every(({ isReady }) => !isReady)
    const notReady = { id: 'not-ready', kind: 'reaction', title: `${noun} ${isSeveral ? 'are' : 'is'} marked NotReady` } as const
    const waiting = this.#gracePeriod(registered, now)
    return [
      failure,
      { ...notReady, ...waiting, phase: this.#wasNotReady ? 'done' : isBack ? 'skipped' : 'running' },
      ...this.#pods.steps(now, {
        isNotReady: registered.some(({ isReady }) => !isReady) || nodes.length === 0,
        hasRecovered: hasRecovered && nodes.length > 0,
      }),
      recovery,
    ]
  }

  /** A node that comes back within its grace period is Ready all along, so only a new heartbeat proves that its kubelet works. */
  #hasHeartbeat({ name }: NodeView, { cache }: Picture): boolean {
    return (cache.heartbeatAtMs(name) ?? Number.POSITIVE_INFINITY) > this.#failedAtMs
  }

  #gracePeriod(nodes: readonly NodeView[], { api, cache, leases, nowMs }: Picture): Pick<Step, 'setting' | 'dueAtMs' | 'detail'> {
    const holder = leases.find(({ name }) => name === 'kube-controller-manager')?.holder
    this.#manager ??= { holder, sinceMs: 0 }
    if (holder !== this.#manager.holder) this.#manager = { holder, sinceMs: nowMs }
    const setting = graceSetting(cache, nodes[0]?.name ?? '')
    if (api.state === 'down') return { setting, detail: 'This needs the API.' }
    const { sinceMs } = this.#manager
    const lastMs = nodes.reduce((latest, { name }) => Math.max(latest, cache.heartbeatAtMs(name) ?? this.#failedAtMs), sinceMs)
    const detail = sinceMs > 0 ? 'The new leader restarted the grace period.' : undefined
    return { setting, dueAtMs: lastMs + (parseDurationMs(setting.value) ?? 0), detail }
  }
}

function isWhole({ name, role, isReady }: NodeView, { api, components, store, entry }: Picture): boolean {
  const isRouted = role !== 'control-plane' || entry.kind !== 'balancer' || entry.routed?.includes(name) === true
  return (
    api.state === 'available' &&
    (isReady === true || role === 'etcd') &&
    isRouted &&
    components.every(({ node, ready }) => node !== name || ready) &&
    store.members.every((member) => member.name !== name || member.isHealthy)
  )
}
