/** The replicas of a clustered application that do not form their cluster. */
import type { Rule } from './failure-kind.js'

const rules: readonly Rule[] = [
  {
    id: 'data-of-another-cluster',
    patterns: [
      /InconsistentClusterId|Invalid cluster\.id in|doesn't match stored (?:clusterId|broker\.id)|Incompatible clusterIDs|different cluster uuid/,
    ],
    explain: () => ({
      cause: 'has a volume with the identity of an earlier cluster, as happens if only some of the volumes were kept',
      remedy:
        "Restore the earlier cluster's ID or the volumes of its coordinators, and make those persistent. Only if you do not need the data, start all members with empty volumes. Uninstalling a chart keeps the PVCs of a StatefulSet.",
      commands: ['kubectl get persistentvolumeclaims -A'],
    }),
  },
  {
    id: 'waits-for-later-pod',
    patterns: [/timeout_waiting_for_tables|not be safe to bootstrap the cluster from this node/],
    canPass: true,
    explain: () => ({
      cause: 'cannot start alone, because another member stopped later and can have newer data',
      remedy:
        "Start all members together: recreate the StatefulSet with podManagementPolicy: Parallel, and keep its PVCs. Otherwise, back the volumes up, and follow the application's procedure to bootstrap from the member with the newest data.",
    }),
  },
  {
    id: 'no-quorum',
    patterns: [
      /master not discovered|master_not_discovered|MasterNotDiscovered|not enough master nodes|CLUSTERDOWN|ReplicaSetNoPrimary|No cluster leader(?! yet)/,
    ],
    canPass: true,
    explain: () => ({
      cause: 'has a cluster without a leader, because too few of its members find each other',
      remedy:
        'Run as many replicas as its list of members expects, or configure it for a single node. The members need a headless Service with publishNotReadyAddresses, and NetworkPolicies must allow their own port.',
      commands: ['kubectl get endpointslices -A'],
    }),
  },
  {
    id: 'too-few-brokers',
    patterns: [/[Rr]eplication factor:? \d+ larger than available brokers|does not meet the required replication factor/],
    canPass: true,
    explain: () => ({
      cause: 'needs more Kafka brokers than are running',
      remedy: 'Start more brokers, or lower the replication factor of the topic, which for consumers is offsets.topic.replication.factor.',
    }),
  },
  {
    id: 'no-broker',
    patterns: [
      /run out of available brokers|NoBrokersAvailable|Broker may not be available|Timed out waiting for a node assignment|brokers are down/,
      /No resolvable bootstrap urls/,
    ],
    canPass: true,
    explain: () => ({
      cause: 'reaches no Kafka broker',
      remedy:
        "Set its bootstrap servers to the Service of brokers that are ready, with the listener's TLS and SASL settings. Each broker's advertised.listeners must be an address that this client can reach, not localhost.",
      commands: ['kubectl get endpointslices -A'],
    }),
  },
]

export const peerRules: readonly Rule[] = rules.map((rule) => ({ ...rule, isForPods: true }))
