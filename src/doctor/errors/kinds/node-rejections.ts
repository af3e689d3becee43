/** The pods that a kubelet rejects after they were assigned to its node. */
import { describePod } from './advice.js'
import type { Rule } from './failure-kind.js'

export const nodeRejectionRules: readonly Rule[] = [
  {
    id: 'host-port-on-node',
    patterns: [/Predicate (?:NodePorts|PodFitsHostPorts) failed/],
    explain: (error) => ({
      cause: 'is rejected by its node, on which another pod already uses its hostPort',
      remedy: 'Remove or change the hostPort, or remove nodeName so that the scheduler finds a node where the port is free.',
      commands: [describePod(error)],
    }),
  },
  {
    id: 'labels-of-node',
    patterns: [/Predicate (?:NodeAffinity|MatchNodeSelector) failed/],
    explain: () => ({
      cause: 'is rejected by its node, whose labels do not match its nodeSelector or affinity',
      remedy:
        'Correct the labels or the selector. If the node has just restarted, delete the failed pod, which its controller has replaced.',
      commands: ['kubectl get nodes --show-labels'],
    }),
  },
  {
    id: 'pressure-on-node',
    patterns: [/node had condition: \[(?<resource>Disk|Memory)Pressure/],
    explain: (_, { resource }) => ({
      cause: `is rejected by its node, which is low on ${resource === 'Disk' ? 'disk space' : 'memory'}`,
      remedy: 'Free that up on the node, or give the node more of it. The rejected pods stay listed until you delete them.',
      commands: ['kubectl describe nodes'],
    }),
  },
  {
    id: 'room-on-node',
    patterns: [/Node didn't have enough resource: (?<resource>[\w./-]{1,100})/],
    explain: (error, { resource }) => ({
      cause: `is rejected by its node, which has too little ${resource} left`,
      remedy: 'Lower its requests, or remove nodeName so that the scheduler finds a node with room.',
      commands: [describePod(error)],
    }),
  },
]
