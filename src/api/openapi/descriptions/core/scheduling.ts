import type { Descriptions } from '../description.js'
import { selector } from '../shared.js'

const required =
  'Hard requirements: the scheduler considers only nodes where these rules are met. The pod is not evicted if the rules stop being met later.'
const preferred = 'Weighted preferences. The scheduler favors the nodes that best meet them, but can choose a node that meets none.'

export const scheduling = (): Descriptions => ({
  Affinity: [
    'The affinity and anti-affinity rules that guide the scheduling of a pod.',
    {
      nodeAffinity: 'Rules that select nodes for the pod by their labels.',
      podAffinity: 'Rules that place the pod near certain other pods, for example on the same node or in the same zone.',
      podAntiAffinity: 'Rules that keep the pod away from certain other pods, for example on a different node or in a different zone.',
    },
  ],
  NodeAffinity: [
    'The nodes that a pod requires or prefers.',
    { requiredDuringSchedulingIgnoredDuringExecution: required, preferredDuringSchedulingIgnoredDuringExecution: preferred },
  ],
  PodAffinity: [
    'The pods that a pod must or should run near.',
    { requiredDuringSchedulingIgnoredDuringExecution: required, preferredDuringSchedulingIgnoredDuringExecution: preferred },
  ],
  PodAntiAffinity: [
    'The pods that a pod must not or should not run near.',
    { requiredDuringSchedulingIgnoredDuringExecution: required, preferredDuringSchedulingIgnoredDuringExecution: preferred },
  ],
  PodAffinityTerm: [
    'A set of pods, and the topology domain that this pod should share with them (affinity) or avoid (anti-affinity).',
    {
      labelSelector: `Label selector for the pods that the rule refers to. ${selector}`,
      namespaces:
        "Namespaces in which to look for matching pods, in addition to any that namespaceSelector matches. If neither field is set, the pod's own namespace is used.",
      topologyKey:
        'Node label that defines the topology domains. Nodes with the same value are in the same domain. With kubernetes.io/hostname, each node is its own domain.',
      namespaceSelector: 'Label selector for the namespaces in which to look for matching pods. An empty selector matches all namespaces.',
      matchLabelKeys:
        'Label keys for which a matching pod must have the same value as this pod, such as pod-template-hash. A key cannot also appear in labelSelector.',
      mismatchLabelKeys: 'Label keys for which a matching pod must not have the same value as this pod.',
    },
  ],
  WeightedPodAffinityTerm: [
    'A pod affinity or anti-affinity preference with a weight.',
    {
      weight: 'Relative importance of the preference, from 1 to 100.',
      podAffinityTerm: 'Pods and topology domain that the preference refers to.',
    },
  ],
  PreferredSchedulingTerm: [
    'A node affinity preference with a weight.',
    { weight: 'Relative importance of the preference, from 1 to 100.', preference: 'Requirements that a preferred node meets.' },
  ],
  NodeSelector: [
    'Selects nodes by their labels or fields.',
    { nodeSelectorTerms: 'Alternative sets of requirements. A node is selected if it matches at least one term.' },
  ],
  NodeSelectorTerm: [
    'A set of requirements that a node must all meet. An empty term matches no nodes.',
    {
      matchExpressions: "Requirements on the node's labels.",
      matchFields: "Requirements on the node's fields. Only metadata.name is supported.",
    },
  ],
  NodeSelectorRequirement: [
    'A requirement on one label or field of a node.',
    {
      key: 'Label key or field path to test.',
      operator: 'Test to apply: In, NotIn, Exists, DoesNotExist, Gt or Lt. Gt and Lt compare integers.',
      values: 'Values to compare with. In and NotIn need at least one, Gt and Lt need exactly one, and Exists and DoesNotExist allow none.',
    },
  ],
  Taint: [
    'A mark on a node that repels pods without a matching toleration.',
    {
      key: 'Key of the taint.',
      value: 'Optional value of the taint.',
      effect:
        'How the taint affects pods without a matching toleration. NoSchedule blocks new pods, and PreferNoSchedule avoids the node if possible. NoExecute blocks new pods and evicts running pods.',
      timeAdded: 'Time when the taint was added to the node.',
    },
  ],
  Toleration: [
    'Allows a pod to run on nodes that have a matching taint.',
    {
      key: 'Taint key to tolerate. An empty key matches all keys and requires the Exists operator.',
      operator:
        "How to compare the taint's value. Equal (default) requires the same value, and Exists accepts any value. Lt and Gt compare integers.",
      value: 'Taint value to compare with. Must be empty if operator is Exists.',
      effect: 'Taint effect to tolerate: NoSchedule, PreferNoSchedule or NoExecute. An empty value matches all effects.',
      tolerationSeconds:
        'Seconds that the pod can stay on the node after a matching NoExecute taint is added. If unset, the pod stays indefinitely. With 0 or less, it is evicted immediately.',
    },
  ],
  TopologySpreadConstraint: [
    'A rule for spreading pods evenly across topology domains, such as zones or nodes.',
    {
      maxSkew: 'Maximum difference in the number of matching pods between a domain and the domain that has the fewest. Must be at least 1.',
      topologyKey:
        'Node label that defines the topology domains. Nodes with the same value are in the same domain. Nodes without the label are skipped.',
      whenUnsatisfiable:
        'Action to take if the pod would exceed maxSkew. DoNotSchedule leaves the pod pending. ScheduleAnyway schedules it and favors nodes that reduce the skew.',
      labelSelector: 'Label selector for the pods to count in each domain.',
      minDomains:
        'Minimum number of eligible domains, which defaults to 1. If there are fewer, the skew is calculated as if an empty domain existed. Allowed only with DoNotSchedule.',
      nodeAffinityPolicy:
        "Whether the pod's nodeSelector and node affinity affect the skew. Honor (default) counts only matching nodes, and Ignore counts all nodes.",
      nodeTaintsPolicy:
        'Whether node taints affect the skew. Honor excludes nodes with taints that the pod does not tolerate, and Ignore (default) includes them.',
      matchLabelKeys: 'Label keys for which a pod must have the same value as this pod to be counted, such as pod-template-hash.',
    },
  ],
  TopologySelectorTerm: [
    'Selects topology domains by node labels.',
    { matchLabelExpressions: 'Label requirements that a node must all meet.' },
  ],
  TopologySelectorLabelRequirement: [
    'A requirement on one topology label.',
    { key: 'Key of the topology label.', values: 'Allowed values. The label must have one of them.' },
  ],
})
