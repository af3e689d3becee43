/** The context, the subjects and the evidence that the checks with test traffic share. */
import { type Attempt, hasFailed } from '../../test-pods/attempts.js'
import type { Scratch } from '../../test-pods/scratch.js'
import type { Station } from '../../test-pods/stations.js'
import type { Finding } from '../findings/check.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { machineSubject, networkSubject, nodeSubject, type Subject } from '../objects/subject.js'
import { clipped } from '../objects/text.js'

/** The context of the checks that send traffic. */
export interface Probing {
  /** The cluster as the read-only checks saw it, before the test pods existed. */
  readonly cluster: Snapshot
  readonly scratch: Scratch
  /** The stations that work, in the sense that their pods run commands. */
  readonly stations: readonly [Station, ...Station[]]
}

export const podTraffic: Subject = { kind: 'Probe', namespace: '', name: 'pods' }
export const serviceTraffic: Subject = { kind: 'Probe', namespace: '', name: 'services' }
export const evidenceMax = 4

/** Returns the objects whose problems would explain why a node's pods have no working network. */
export const networkSubjects = (node: string): readonly Subject[] => [
  nodeSubject(node),
  machineSubject(node),
  networkSubject('Traffic', node),
  networkSubject('NetworkAgent', node),
  networkSubject('PodNetwork', node),
]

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
