import { type Conclusion, quoted } from '../findings/conclusion.js'

type Reason = readonly [pattern: RegExp, why: string, remedy: string]

/** The reasons that only the scheduler can determine, matched by its plugins' messages, which have been stable for years. */
const reasons: readonly Reason[] = [
  [
    /match pod anti-affinity rules|satisfy existing pods anti-affinity rules/,
    'pod anti-affinity excludes every node with enough free resources',
    'Add a node, run fewer replicas, or make the anti-affinity preferred instead of required.',
  ],
  [/match pod affinity rules/, 'no node runs the pods that its pod affinity requires', 'Check the labels that its podAffinity selects.'],
  [
    /match pod topology spread constraints/,
    'its topology spread constraints exclude every node with enough free resources',
    'Add a node to the topology domain with the fewest pods, or set whenUnsatisfiable: ScheduleAnyway.',
  ],
  [
    /ReadWriteOncePod access mode/,
    'another pod is using its ReadWriteOncePod PersistentVolumeClaim',
    'Stop the other pod, or use ReadWriteOnce.',
  ],
  [/exceed max volume count/, 'no node can attach more volumes', 'Add a node.'],
  [
    /cannot allocate all claims/,
    'no node has free devices for its ResourceClaims',
    'Add a node with such devices, or stop the pods that are using them.',
  ],
]
const shortage: Reason = [
  /Insufficient (\S+?)(?:[,.]?(?: |$))/,
  'no node has enough $1 available',
  'Add a node, or lower the resource requests.',
]

export const schedulerReason = (message: string): Conclusion | undefined => firstOf([...reasons, shortage], message)

function firstOf(candidates: readonly Reason[], message: string): Conclusion | undefined {
  for (const [pattern, why, remedy] of candidates) {
    const match = pattern.exec(message)
    if (match) return { why: why.replace('$1', match[1] ?? ''), remedy }
  }
  return undefined
}

/** The reasons that a comparison with the nodes explains better, so that they count only if the nodes are unknown. */
const nodeReasons: readonly Reason[] = [
  [
    /unbound (?:immediate )?PersistentVolumeClaims|PersistentVolumeClaim is not bound/i,
    'its PersistentVolumeClaim is not bound',
    'Create a PersistentVolume that matches the size, access modes and storageClassName of the PVC, or use a StorageClass with a running provisioner.',
  ],
  [
    /find available persistent volumes to bind/,
    'no available PersistentVolume matches its PVC',
    'Create a PersistentVolume with the size, access modes and storageClassName of the PVC, and a nodeAffinity for a node that the pod can use.',
  ],
  [
    /volume node affinity conflict|PersistentVolume's node affinity|no available volume zone|NoVolumeZoneConflict/,
    'its volume is in a zone or on a node where the pod cannot run',
    "Add a node with enough free resources in the volume's zone, or recreate the PVC with a StorageClass that has volumeBindingMode: WaitForFirstConsumer.",
  ],
  [
    /Insufficient (\S+\/[\w.-]*\w)/,
    'no node has enough $1 available',
    'Check that the device plugin runs on the nodes that have the device, and that other pods do not use all of it.',
  ],
  [
    /Too many pods|Insufficient pods/,
    'its nodes have their maximum number of pods',
    "Add a node, or raise the kubelet's maxPods. On EKS, the instance type limits it.",
  ],
  shortage,
  [
    /free ports|PodFitsHostPorts/,
    'its host port is in use',
    'Use a Service instead of a hostPort, or run at most one such pod on each node.',
  ],
]

/** The scheduler tests these first, so they only say why the other nodes are excluded if any node passed them. */
const exclusions: readonly Reason[] = [
  [
    /match (?:Pod's )?node (?:affinity|selector)|MatchNodeSelector/,
    'no usable node matches its nodeSelector or node affinity',
    'Correct the nodeSelector or node affinity, or label a node.',
  ],
  [
    /taint \{(node\.(?:cloudprovider\.)?kubernetes\.io\/[\w-]+)/,
    'its nodes are out of service, with the taint $1',
    'Kubernetes removes that taint once the node works, so do not tolerate it. Check the conditions of the nodes.',
  ],
  [
    /taint \{(?!node-role\.kubernetes\.io\/(?:master|control-plane))([\w./-]+)/,
    'it does not tolerate the taint $1',
    'If the pod belongs on such a node, add a toleration to its spec. Otherwise, add a node without that taint.',
  ],
  [/were unschedulable/, 'its nodes are cordoned', 'Make a node schedulable again with `kubectl uncordon`.'],
  [
    /taint \{(node-role[\w./-]+)/,
    'the only nodes are control plane nodes, with the taint $1',
    'Add a worker node. In a cluster of one node, remove that taint with `kubectl taint`, or add a toleration.',
  ],
  [
    /taints? that the pod didn't tolerate|untolerated taint|PodToleratesNodeTaints/,
    'it does not tolerate the taints of the nodes',
    'List the taints. Add a toleration or a worker node, or repair a node that is tainted because it is not ready.',
  ],
  [/no nodes available to schedule pods/, 'the cluster has no ready node', 'Add a node, or find out why the nodes have not joined.'],
]

/** Explains a message without the nodes. The reason of the nodes that passed the most filters counts. */
export function statedReasons(message: string): Conclusion | undefined {
  const [filtered = ''] = message.split(' preemption: ')
  const conclusion = firstOf([...reasons, ...nodeReasons, ...exclusions], filtered)
  return (
    conclusion && {
      ...conclusion,
      message: quoted(filtered),
      commands: [conclusion.why.includes('PersistentVolume') ? 'kubectl get pvc,pv,storageclasses -A' : 'kubectl describe nodes'],
    }
  )
}

/** Matches a count of nodes whose reason comes from none of the scheduler's own plugins. */
const foreignReason =
  /(?:: |, )\d+ (?!node|pod |Insufficient|Too many pods|cannot |resourceclaim|persistentvolume|\S+ CSI driver)(.+?)(?=, \d+ |\.(?: |$))/i

/** An extender can manage resources that no node advertises, so its verdict comes before any comparison of the pod with the nodes. */
export function extenderReason(message: string): Conclusion | undefined {
  if (/^Post "|^failed \S+ with extender at URL/.test(message))
    return { why: 'a call to a scheduler extender fails', remedy: 'Check that the extender is running and reachable, and read its log.' }
  const [filtered = ''] = message.split('preemption: ')
  const reason = /^0\/\d+ nodes/.test(filtered) && !filtered.includes('Insufficient') ? foreignReason.exec(filtered)?.[1] : undefined
  if (reason === undefined) return undefined
  return {
    why: 'a scheduler extender or plugin rejects the nodes',
    message: quoted(reason),
    remedy: "Find it in the configuration of the pod's scheduler, and read its log.",
  }
}
