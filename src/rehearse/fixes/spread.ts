/** Builds the topology spread constraint that forces a workload's pods apart. */
import { sameJson } from '../../api/same-json.js'
import type { TopologySpreadConstraint } from '../../api/types/core-v1.js'
import { isOlderThan } from '../control-plane.js'
import { isRequiredSpread, repelsOwnPods } from '../fit.js'
import { sentences } from '../phrases.js'
import { type Change, patchOf } from './change.js'
import { canRollOut, rolloutCaveat } from './rollout.js'
import { type Subject, selectsOthers } from './subjects.js'
import type { Topology } from './topology.js'

/** Returns no change if the template already spreads new pods evenly, and undefined if no change is safe. */
export function spreadChanges(subject: Subject, { key, excludesNodes }: Topology, replicas: number): Change[] | undefined {
  const { workload, object, pod } = subject
  if (repelsOwnPods(pod, key)) return []
  const existing = constraintsOf(subject)
  const revisionLabel = workload.kind === 'Deployment' ? 'pod-template-hash' : 'controller-revision-hash'
  const labelSelector = object.spec?.selector
  const added = corrected({ maxSkew: 1, topologyKey: key, whenUnsatisfiable: 'DoNotSchedule', labelSelector }, revisionLabel)
  if (existing.some((constraint) => sameJson(constraint, added))) return []
  // Kubernetes v1.27 enabled matchLabelKeys.
  if (isOlderThan(27, subject.start.inventory)) return undefined
  const isShared = existing.filter(isRequiredSpread).some((constraint) => selectsOthers(subject, constraint.labelSelector))
  if (isShared || !canRollOut(subject, replicas)) return undefined

  const others = existing.filter(({ topologyKey }) => topologyKey !== key)
  const kept = others.map((constraint) => (isRequiredSpread(constraint) ? corrected(constraint, revisionLabel) : constraint))
  // kubectl merges this list by topologyKey, and kustomize also by whenUnsatisfiable. Only a replacement means the same to both.
  const topologySpreadConstraints = existing.length > 0 ? [added, ...kept, { $patch: 'replace' }] : [added]
  const action =
    others.length < existing.length
      ? `Replace its topology spread constraint on ${key} with one`
      : `Add a topology spread constraint on ${key}`
  const text = `${action} that selects its pods, with maxSkew: 1, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor and matchLabelKeys: [${revisionLabel}].`
  return [
    {
      manifest: patchOf(object, { template: { spec: { topologySpreadConstraints } } }),
      summary: 'a spread constraint',
      text: sameJson(kept, others) ? text : `${text} Also set the last two in its other DoNotSchedule constraints.`,
      caveat: sentences(excludesNodes && `Its pods then avoid the nodes without the label ${key}.`, rolloutCaveat(subject, replicas)),
      unproven: workload.kind === 'StatefulSet' ? 'The application must keep its data when its pods are replaced.' : undefined,
    },
  ]
}

/** Returns whether a constraint on the key can reserve a pod for a cordoned node, which blocks that node's drain. */
export function countsCordonedNodes(subject: Subject, key: string): boolean {
  return constraintsOf(subject).some((each) => each.topologyKey === key && isRequiredSpread(each) && each.nodeTaintsPolicy !== 'Honor')
}

function constraintsOf({ object }: Subject): TopologySpreadConstraint[] {
  return object.spec?.template.spec?.topologySpreadConstraints ?? []
}

/** Without these fields, a constraint counts lost nodes and the old pods of a rollout, so all new pods can end in one domain. */
function corrected(constraint: TopologySpreadConstraint, revisionLabel: string): TopologySpreadConstraint {
  const { matchLabelKeys = [] } = constraint
  return { ...constraint, nodeTaintsPolicy: 'Honor', matchLabelKeys: [...new Set([...matchLabelKeys, revisionLabel])] }
}
