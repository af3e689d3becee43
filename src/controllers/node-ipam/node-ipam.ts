/**
 * Allocates each node one pod CIDR from each --cluster-cidr, avoiding the Service CIDRs. Nodes keep their existing CIDRs. The Node objects
 * are the only record of the allocations.
 */
import { keyOf } from '../../api/object.js'
import type { Node } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import type { Controller, View } from '../controller.js'
import { CidrSet } from './cidr-set.js'
import { warning } from '../../base/warning.js'

export interface NodeIpamOptions {
  readonly clusterCidrs: readonly string[]
  readonly serviceCidrs: readonly string[]
  readonly maskSizeIpv4: number
  readonly maskSizeIpv6: number
}

export function nodeIpamController(options: NodeIpamOptions): Controller {
  const allocator = new Allocator(options)
  return {
    name: 'node-ipam-controller',
    eventSource: 'cidrAllocator',
    workers: 30,
    watches: [
      {
        resource: resources.nodes,
        toKeys(object, _view, change) {
          if (change === 'delete') return allocator.release(object as Node)
          return [keyOf(object)]
        },
        changed: (object, old) => !cidrsOf(object as Node).length || cidrsOf(old as Node).length === 0,
      },
    ],
    start(view) {
      // Record all existing CIDRs before the first allocation.
      for (const node of view.lister<Node>(resources.nodes).list()) allocator.occupyCidrs(node)
    },
    reconcile: (key, view) => allocator.allocateOrOccupyCidr(key, view),
  }
}

const cidrsOf = (node: Node): readonly string[] => node.spec?.podCIDRs ?? (node.spec?.podCIDR ? [node.spec.podCIDR] : [])

class Allocator {
  readonly #sets: readonly CidrSet[]
  /** The allocated CIDRs by node name, including those that are still being written. */
  readonly #held = new Map<string, readonly string[]>()
  /** The nodes whose last write failed. It may still take effect, so they keep their CIDRs, and the retry writes the same ones. */
  readonly #unconfirmed = new Set<string>()
  /** The nodes that are waiting for a free CIDR. */
  readonly #waiting = new Set<string>()

  constructor({ clusterCidrs, serviceCidrs, maskSizeIpv4, maskSizeIpv6 }: NodeIpamOptions) {
    this.#sets = clusterCidrs.map((cidr) => new CidrSet(cidr, cidr.includes(':') ? maskSizeIpv6 : maskSizeIpv4))
    for (const set of this.#sets) for (const cidr of serviceCidrs) set.occupy(cidr)
  }

  occupyCidrs(node: Node): void {
    const cidrs = cidrsOf(node)
    if (cidrs.length === 0) return
    const name = keyOf(node)
    // A node's CIDRs are immutable, so a write of other CIDRs can no longer take effect.
    if (this.#unconfirmed.delete(name)) this.#releaseCidrs(this.#held.get(name) ?? [])
    cidrs.forEach((cidr, index) => this.#sets[index]?.occupy(cidr))
    this.#held.set(name, cidrs)
  }

  /** Releases a node's CIDRs, and returns the key of the next waiting node. */
  release(node: Node): readonly string[] {
    const name = keyOf(node)
    const cidrs = this.#held.get(name) ?? cidrsOf(node)
    cidrs.forEach((cidr, index) => this.#sets[index]?.release(cidr))
    this.#held.delete(name)
    this.#unconfirmed.delete(name)
    this.#waiting.delete(name)
    const [next] = this.#waiting
    return next === undefined ? [] : [next]
  }

  async allocateOrOccupyCidr(name: string, view: View): Promise<void> {
    const node = view.lister<Node>(resources.nodes).get(name)
    if (!node) return
    if (cidrsOf(node).length > 0) return this.occupyCidrs(node)
    const isRetry = this.#unconfirmed.delete(name)
    // The CIDRs are already allocated, but the cache is stale.
    if (this.#held.has(name) && !isRetry) return
    const cidrs = this.#held.get(name) ?? this.#allocate()
    if (!cidrs) return this.#wait(node, view)
    this.#waiting.delete(name)
    this.#held.set(name, cidrs)
    try {
      // The UID keeps a late write from reaching a new node of the same name.
      const body = { metadata: { uid: node.metadata.uid }, spec: { podCIDR: cidrs[0], podCIDRs: cidrs } }
      await view.client.resource(resources.nodes).patch('', name, { type: 'strategic', body })
    } catch (error) {
      // The node may have been deleted in the meantime, which released its CIDRs.
      if (this.#held.has(name)) this.#unconfirmed.add(name)
      recordStatusChange(node, 'CIDRAssignmentFailed', view)
      throw error
    }
  }

  /** Marks the node as waiting. The event is recorded once, not on every heartbeat. */
  #wait(node: Node, view: View): void {
    const name = keyOf(node)
    if (this.#waiting.has(name)) return
    this.#waiting.add(name)
    recordStatusChange(node, 'CIDRNotAvailable', view)
    view.logger.warn(warning('Cannot allocate a pod CIDR for the node: the cluster CIDR is exhausted', { sameAs: 'Kubernetes' }), {
      node: name,
    })
  }

  #allocate(): string[] | undefined {
    const cidrs: string[] = []
    for (const set of this.#sets) {
      const cidr = set.allocate()
      if (cidr === undefined) {
        this.#releaseCidrs(cidrs)
        return undefined
      }
      cidrs.push(cidr)
    }
    return cidrs
  }

  #releaseCidrs(cidrs: readonly string[]): void {
    cidrs.forEach((cidr, index) => this.#sets[index]?.release(cidr))
  }
}

function recordStatusChange(node: Node, reason: string, view: View): void {
  view.events.event({ ...node, apiVersion: 'v1', kind: 'Node' }, 'Normal', reason, `Node ${node.metadata.name} status is now: ${reason}`)
}
