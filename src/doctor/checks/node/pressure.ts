import { findCondition, isConditionTrue } from '../../../api/conditions.js'
import type { Node, Pod } from '../../../api/types/core-v1.js'
import type { Check } from '../../findings/check.js'
import { machineSubject, subjectOf } from '../../objects/subject.js'
import { nodesText } from './nodes.js'
import { onNode } from './on-node.js'

/** Each script shows the usage of the resource on the host. */
const pressures = [
  {
    type: 'MemoryPressure',
    cause: 'low on memory, so pods are being evicted',
    remedy: 'Set realistic requests and limits on the pods that use the most memory.',
    script: 'ps -eo rss,pid,comm --sort=-rss | head',
  },
  {
    type: 'DiskPressure',
    cause: 'low on disk space, so pods are being evicted and new pods are rejected',
    remedy: 'On the node, look for large logs and emptyDir volumes, and remove unused images.',
    script: 'df -h; df -i',
  },
  {
    type: 'PIDPressure',
    cause: 'low on process IDs, so pods are being evicted and new pods are rejected',
    remedy: 'On the node, find the container or service that starts too many processes or threads, and limit it.',
    script: 'ps -eLo ppid,comm | sort | uniq -c | sort -rn | head',
  },
] as const
const evidenceMax = 4

/** Conditions that a kubelet sets on a node that is Ready otherwise. */
export const nodePressure: Check = {
  id: 'node-pressure',
  area: 'node',
  title: 'nodes under memory, disk or PID pressure',
  explanation: {
    reads: 'Nodes.',
    manually: 'Read the MemoryPressure, DiskPressure and PIDPressure conditions.',
    commands: ['kubectl describe node NODE'],
  },
  run: (cluster) =>
    pressures.flatMap(({ type, cause, remedy, script }) => {
      const nodes = cluster.nodes.filter((node) => isConditionTrue(node, type))
      if (!nodes[0]) return []
      return {
        cause: `${nodesText(nodes)} ${nodes.length === 1 ? 'is' : 'are'} ${cause} (${type})`,
        about: nodes.map((node) => subjectOf('Node', node)),
        because: nodes.map(({ metadata }) => machineSubject(metadata.name ?? '')),
        evidence: nodes.slice(0, evidenceMax).map((node) => evidenceOf(node, type, cluster.known.pods)),
        ...onNode(cluster, nodes[0], remedy, script),
      }
    }),
}

function evidenceOf(node: Node, type: string, pods: readonly Pod[] = []): string {
  const count = pods.filter(({ spec, status }) => status?.reason === 'Evicted' && spec?.nodeName === node.metadata.name).length
  return `Node ${node.metadata.name}: ${type}: ${findCondition(node, type)?.message ?? ''}${count > 0 ? ` (evicted pods: ${count})` : ''}`
}
