/** Helpers for the node checks. */
import { isReady } from '../../../api/conditions.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { machineSubject, type Subject, subjectOf } from '../../objects/subject.js'
import { firstFew } from '../../objects/text.js'
import { named } from '../../objects/lookups.js'

/** Returns a description such as "Node a" or "5 nodes (a, b, c ...)". */
export function nodesText(nodes: readonly Node[]): string {
  const names = firstFew(nodes.map(({ metadata }) => metadata.name ?? ''))
  return nodes.length === 1 ? `Node ${names}` : `${nodes.length} nodes (${names})`
}

/** Returns the subjects that may explain unready pods: the pods, their hosts and their NotReady nodes. */
export function unreadyReasons({ known }: Snapshot, pods: readonly Pod[]): readonly Subject[] {
  // List every host, because a host shows its fault before its Node becomes NotReady.
  const hosts = [...new Set(pods.flatMap(({ spec }) => spec?.nodeName ?? []))]
  const lost = hosts.flatMap((name) => named(known.nodes, name) ?? []).filter((node) => !isReady(node))
  return [...pods.map((pod) => subjectOf('Pod', pod)), ...hosts.map(machineSubject), ...lost.map((node) => subjectOf('Node', node))]
}
