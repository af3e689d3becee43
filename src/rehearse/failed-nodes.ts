/** Gives the nodes that have just failed the status that Kubernetes is about to give them, so that no scenario counts on them. */
import { isReady, withCondition } from '../api/conditions.js'
import { groupBy } from '../api/lists.js'
import { keyOf, type UnknownObject } from '../api/object.js'
import type { Node, Pod } from '../api/types/core-v1.js'
import { type ClusterCopy, type FailedNode, objectsOfKind } from '../copy/copy.js'
import { someOf } from './phrases.js'

const failureTexts: Readonly<Record<FailedNode['failure'], string>> = {
  off: 'are off',
  paused: 'are paused',
  partitioned: 'are partitioned',
  silent: 'have stopped renewing their Leases',
}

export function withFailedNodes(copy: ClusterCopy): ClusterCopy {
  const { objects, takenAtMs, failedNodes = [], assumptions = [] } = copy
  const ready = new Set(objectsOfKind<Node>(objects, 'v1', 'Node').filter(isReady).map(keyOf))
  const unnoticed = failedNodes.filter(({ name }) => ready.has(name))
  if (unnoticed.length === 0) return copy
  const names = new Set<string | undefined>(unnoticed.map(({ name }) => name))
  const withReady = (object: UnknownObject, condition: { readonly status: string; readonly reason?: string }): UnknownObject => {
    const { status } = object as Node | Pod
    return { ...object, status: { ...status, conditions: withCondition(status?.conditions, { type: 'Ready', ...condition }, takenAtMs) } }
  }
  const marked = (object: UnknownObject): UnknownObject => {
    if (object.kind === 'Node' && names.has(keyOf(object))) return withReady(object, { status: 'Unknown', reason: 'NodeStatusUnknown' })
    const pod = object as Pod
    return object.kind === 'Pod' && names.has(pod.spec?.nodeName) && isReady(pod) ? withReady(object, { status: 'False' }) : object
  }
  const sentences = [...groupBy(unnoticed, ({ failure }) => failure)].map(
    ([failure, nodes]) => `Ready nodes that ${failureTexts[failure]} count as failed: ${someOf(nodes.map(({ name }) => name))}.`,
  )
  return { ...copy, objects: objects.map(marked), assumptions: [...sentences, ...assumptions] }
}
