import type { Node, NodeSelector, PodSpec } from '../../api/types/core-v1.js'
import type { NodeTable } from '../cache/node-table.js'
import { NodeMemo, LruMap } from './node-memo.js'
import { requiredNodes } from './node-selector.js'

/** The maximum number of pod classes with cached results. */
const classesMax = 256

export type NodeTest = (slot: number) => boolean

/** Groups pods into classes by nodeSelector and required node affinity. Pods in a class share the cached result for each node. */
export class NodeClasses {
  readonly #classes = new LruMap<{ readonly matches: (node: Node) => boolean; readonly memo: NodeMemo }>(classesMax)

  /** Returns the node test for a pod, or undefined if every node matches. */
  of(spec: PodSpec | undefined, nodes: NodeTable): NodeTest | undefined {
    const affinity = requiredOf(spec)
    const labels = spec?.nodeSelector
    if (!affinity && !(labels && Object.keys(labels).length > 0)) return undefined
    const { matches, memo } = this.#classes.get(JSON.stringify([labels, affinity]), () => ({
      matches: requiredNodes(labels, affinity) ?? (() => true),
      memo: new NodeMemo(nodes.capacity),
    }))
    const compute = (slot: number) => matches(nodes.nodes[slot] as Node)
    return (slot) => memo.get(nodes, slot, compute)
  }
}

export function requiredOf(spec: PodSpec | undefined): NodeSelector | undefined {
  return spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution
}
