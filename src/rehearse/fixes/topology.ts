/** Computes what an even spread guarantees, wherever the scheduler's ties put the pods. One run on a copy shows only one placement. */
import { groupBy } from '../../api/lists.js'
import { keyOf } from '../../api/object.js'
import type { Node, Pod } from '../../api/types/core-v1.js'
import { hostnameLabel } from '../../api/well-known.js'
import { nodesAllowedFor, repelsOwnPods, shareOf } from '../fit.js'
import type { Inventory } from '../inventory.js'
import { isReinstalled } from '../start/reinstall.js'
import { isLinuxPod, isWindowsNode } from '../windows.js'
import { unavailableInRollout } from './safety.js'
import type { Subject } from './subjects.js'

/** The domains of a topology key that a workload's pods can use. */
export class Topology {
  readonly key: string
  readonly #subject: Subject
  /** The nodes of each domain, by its name. */
  readonly #domains: Map<string | undefined, Node[]>
  readonly #allowed: ReadonlySet<string>
  /** True if a spread constraint would keep the pods off some nodes, because those lack the label. */
  readonly excludesNodes: boolean

  constructor(subject: Subject, key: string) {
    const { pod, start } = subject
    const allowed = nodesAllowedFor(pod, [...start.inventory.nodes.values()])
    const nodes = isLinuxPod(pod, start.replacements.source, allowed) ? allowed.filter((node) => !isWindowsNode(node)) : allowed
    this.key = key
    this.#subject = subject
    this.#domains = groupBy(nodes, ({ metadata }) => metadata.labels?.[key])
    this.excludesNodes = this.#domains.delete(undefined)
    this.#allowed = new Set([...this.#domains.values()].flat().map(keyOf))
  }

  /** Returns whether enough replicas remain even if the lost nodes have all pods of the fullest domains. */
  survives(replicas: number, lostNodes: readonly string[]): boolean {
    const { size } = this.#domains
    if (size < 2) return false
    const affected = new Set(lostNodes.filter((name) => this.#allowed.has(name)).map((name) => this.#domainOf(name))).size
    const lost = affected * Math.floor(replicas / size) + Math.min(affected, replicas % size)
    return replicas - lost >= this.#subject.needed
  }

  /**
   * Returns whether old pods can fill every domain that the next new pod may use. The rollout then waits forever, and the order in which
   * the controller deletes old pods decides whether that happens. `after` has the other workloads with their fixes.
   */
  canStallRollout(replicas: number, after: Inventory): boolean {
    const { workload, start } = this.#subject
    if (isReinstalled(workload, start.replacements.source)) return false
    const others = after.pods.filter((pod) => after.workloadIdOf(pod) !== workload.id)
    const othersByNode = groupBy(others, ({ spec }) => spec?.nodeName)
    const oldPods = groupBy(workload.pods, ({ spec }) => this.#domainOf(spec?.nodeName ?? ''))
    const domains = [...this.#domains].map(([name, nodes]) => ({
      room: this.#roomOn(nodes, othersByNode, 2 * replicas + 1),
      // A Deployment scales its old ReplicaSet first, and those pods can go anywhere.
      oldPodsMax: (oldPods.get(name)?.length ?? 0) + replicas - workload.pods.length,
    }))
    const oldAtFirst = replicas - (unavailableInRollout(workload, replicas) ?? 0)
    for (let placed = 0; placed < oldAtFirst; placed++) {
      const eligible = domains.length - (placed % domains.length)
      const podsToFill = domains.map(({ room, oldPodsMax }) => {
        const free = Math.max(0, room - Math.floor(placed / domains.length))
        return free <= oldPodsMax ? free : Number.POSITIVE_INFINITY
      })
      const tightest = podsToFill.toSorted((a, b) => a - b).slice(0, eligible)
      if (tightest.reduce((sum, pods) => sum + pods, 0) <= oldAtFirst - placed) return true
    }
    return false
  }

  #domainOf(node: string): string | undefined {
    return this.#subject.start.inventory.nodes.get(node)?.metadata.labels?.[this.key]
  }

  /** Returns the number of the workload's pods that fit next to the other pods. It stops counting at `enough`. */
  #roomOn(nodes: readonly Node[], othersByNode: ReadonlyMap<string | undefined, Pod[]>, enough: number): number {
    const { pod } = this.#subject
    const hasHostPort = pod.spec?.containers.some(({ ports }) => ports?.some(({ hostPort }) => hostPort))
    const isOnePerNode = hasHostPort || repelsOwnPods(pod, hostnameLabel)
    let room = 0
    for (const node of nodes) {
      const pods = [...(othersByNode.get(keyOf(node)) ?? []), pod]
      while (room < enough && shareOf(pods, node) <= 1) {
        room++
        if (isOnePerNode) break
        pods.push(pod)
      }
    }
    return room
  }
}
