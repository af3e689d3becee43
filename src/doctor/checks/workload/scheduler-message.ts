import { type Conclusion, quoted } from '../conclusion.js'

/** The reasons that only the scheduler can determine, matched by its plugins' messages, which have been stable for years. */
const reasons: readonly (readonly [RegExp, string, string])[] = [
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
  [/Insufficient (\S+?)[,.]/, 'no node has enough $1 available', 'Add a node, or lower the resource requests.'],
]

export function schedulerReason(message: string): Conclusion | undefined {
  for (const [pattern, why, remedy] of reasons) {
    const match = pattern.exec(message)
    if (match) return { why: why.replace('$1', match[1] ?? ''), remedy }
  }
  return undefined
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
