/** Decides on which nodes a daemon pod should run, and where an existing one may stay. */
import { requiredNodeMatcher, untoleratedTaint } from '../../api/selectors/node.js'
import type { DaemonSet } from '../../api/types/apps-v1.js'
import type { Node, PodSpec, Toleration } from '../../api/types/core-v1.js'

export interface Placement {
  readonly run: boolean
  /** Whether an existing pod may keep running. A new NoSchedule taint does not evict it. */
  readonly stay: boolean
}

const nowhere: Placement = { run: false, stay: false }

/** Daemon pods stay on nodes that are in trouble or cordoned (DaemonSet documentation, taints and tolerations). */
const ownTolerations: readonly Toleration[] = [
  { key: 'node.kubernetes.io/not-ready', operator: 'Exists', effect: 'NoExecute' },
  { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute' },
  { key: 'node.kubernetes.io/disk-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/memory-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/pid-pressure', operator: 'Exists', effect: 'NoSchedule' },
  { key: 'node.kubernetes.io/unschedulable', operator: 'Exists', effect: 'NoSchedule' },
]
const hostNetworkToleration: Toleration = { key: 'node.kubernetes.io/network-unavailable', operator: 'Exists', effect: 'NoSchedule' }

/** The template's tolerations and those that every daemon pod has. */
export function daemonTolerations(spec: PodSpec): Toleration[] {
  const own = spec.hostNetwork ? [...ownTolerations, hostNetworkToleration] : ownTolerations
  const given = spec.tolerations ?? []
  const isGiven = (one: Toleration) =>
    given.some((each) => each.key === one.key && each.effect === one.effect && each.operator === one.operator && !each.value)
  return [...given.map((each) => own.find((one) => sameToleration(one, each)) ?? each), ...own.filter((one) => !isGiven(one))]
}

/** Compares tolerations without tolerationSeconds, which the built-in tolerations override. */
function sameToleration(a: Toleration, b: Toleration): boolean {
  return a.key === b.key && a.effect === b.effect && a.operator === b.operator && !b.value
}

/** Compiles the DaemonSet's placement rule. Node objects are immutable, so the result is cached for each one. */
export function placementOf(set: DaemonSet): (node: Node) => Placement {
  const spec = set.spec?.template.spec ?? { containers: [] }
  const tolerations = daemonTolerations(spec)
  const fits = requiredNodeMatcher(spec)
  const known = new WeakMap<Node, Placement>()
  const decide = (node: Node): Placement => {
    if ((spec.nodeName && spec.nodeName !== node.metadata.name) || !fits(node)) return nowhere
    const { taints } = node.spec ?? {}
    if (!untoleratedTaint(taints, tolerations, ['NoExecute', 'NoSchedule'])) return { run: true, stay: true }
    return { run: false, stay: !untoleratedTaint(taints, tolerations, ['NoExecute']) }
  }
  return (node) => {
    let placement = known.get(node)
    if (!placement) known.set(node, (placement = decide(node)))
    return placement
  }
}
