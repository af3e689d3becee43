/** The subjects and the evidence that the findings about test traffic share. */
import { type Attempt, hasFailed } from '../../test-pods/attempts.js'
import type { Finding } from '../check.js'
import { machineSubject, networkSubject, type Subject } from '../subject.js'
import { clipped } from '../text.js'

export const podTraffic: Subject = { kind: 'Probe', namespace: '', name: 'pods' }
export const serviceTraffic: Subject = { kind: 'Probe', namespace: '', name: 'services' }
export const evidenceMax = 4

/** Returns the objects whose problems would explain why a node's pods have no working network. */
export const networkSubjects = (node: string): readonly Subject[] => [
  { kind: 'Node', namespace: '', name: node },
  machineSubject(node),
  networkSubject('Traffic', node),
  networkSubject('NetworkAgent', node),
  networkSubject('PodNetwork', node),
]

/** Returns the one node that all failed attempts have in common, or else every node that they involve. */
export function suspectsOf(failed: readonly Attempt[]): readonly string[] {
  const involved = unique(failed.flatMap(({ from, to }) => [from, to]))
  const common = involved.filter((node) => failed.every(({ from, to }) => from === node || to === node))
  return common.length === 1 ? common : involved
}

export function observed<T extends Attempt>(
  attempts: readonly T[],
  textOf: (attempt: T) => string,
): Pick<Finding, 'evidence' | 'isClusterWide'> {
  const failed = attempts.filter(hasFailed)
  const examples = failed.slice(0, evidenceMax).map((each) => clipped(textOf(each)))
  return { evidence: [`${failed.length} of ${attempts.length} attempts from test pods failed`, ...examples], isClusterWide: true }
}

export const unique = (names: readonly string[]): readonly string[] => [...new Set(names)].sort()
export const nodesText = (nodes: readonly string[]): string => `${nodes.length === 1 ? 'node' : 'nodes'} ${nodes.join(', ')}`
