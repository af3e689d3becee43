/** Decides whether an application may get a second replica. A simulation cannot show that, so it takes evidence. */
import type { HorizontalPodAutoscaler } from '../../api/types/autoscaling-v2.js'
import { hostnameLabel } from '../../api/well-known.js'
import type { Advice, ScenarioResult } from '../../availability/rehearsal.js'
import { QuorateError } from '../../base/errors.js'
import { repelsOwnPods } from '../fit.js'
import { type Inventory, type Workload, workloadId } from '../inventory.js'
import { sentences } from '../phrases.js'
import { autoscalersOf } from '../services/autoscaled.js'
import { workloadsNamed } from '../services/needs.js'
import { allowsMoreReplicas, isEditable } from './safety.js'

export const scalableAnnotation = 'quorate.dev/scalable'

const howToAsk = `If it supports several replicas, pass --scalable or set the annotation ${scalableAnnotation}: "true" to get a patch.`

/** Returns the IDs of the Deployments that `--scalable` names. */
export function declaredScalable(flagValues: readonly string[], inventory: Inventory): Set<string> {
  return new Set(
    flagValues.flatMap((value) => {
      const [, namespace, name] = /^(?:([^/]+)\/)?([^/]+)$/.exec(value.trim()) ?? []
      const named = name ? workloadsNamed(inventory, { namespace, name }, `--scalable ${value}`) : []
      const deployments = named.filter(({ kind }) => kind === 'Deployment')
      if (deployments.length > 0) return deployments.map(({ id }) => id)
      throw new QuorateError('BadUsage', `--scalable "${value}" names no Deployment`, {
        remedy: 'Specify a Deployment as [NAMESPACE/]NAME. Other workloads never get a patch with more replicas.',
      })
    }),
  )
}

/** Returns whether the workload already runs several replicas, its autoscaler or its own anti-affinity expects them, or the user allows it. */
export function isScalable(
  { id, object, pods: [pod] }: Workload,
  autoscaler: HorizontalPodAutoscaler | undefined,
  declared: ReadonlySet<string>,
): boolean {
  if ((object?.spec?.replicas ?? 1) > 1 || (autoscaler?.spec?.maxReplicas ?? 1) > 1 || declared.has(id)) return true
  if (pod && repelsOwnPods(pod, hostnameLabel)) return true
  return [object, object?.spec?.template].some((each) => each?.metadata?.annotations?.[scalableAnnotation] === 'true')
}

/** Adds the way to ask for a patch to the advice for each workload that lacks only the evidence. */
export function withScalingHints(
  results: readonly ScenarioResult[],
  inventory: Inventory,
  declared: ReadonlySet<string>,
): ScenarioResult[] {
  const autoscalers = autoscalersOf(inventory)
  const lacksEvidence = (workload: Workload): boolean => {
    const { id, object } = workload
    if (!object || !isEditable(object) || autoscalers.has(id)) return false
    return allowsMoreReplicas(workload, inventory) && !isScalable(workload, undefined, declared)
  }
  const lacking = new Set([...inventory.workloads.values()].filter(lacksEvidence).map(({ id }) => id))
  const hinted = <T extends Advice>(failure: T, id: string): T =>
    lacking.has(id) && !failure.fixId ? { ...failure, fix: sentences(failure.fix, howToAsk) } : failure
  return results.map((scenario) => ({
    ...scenario,
    workloads: scenario.workloads.map((each) =>
      each.fixType === 'redundancy' && each.replicas?.total === 1 ? hinted(each, workloadId(each)) : each,
    ),
    blockers: scenario.blockers.map((each) => (each.budgets.length === 1 ? hinted(each, each.workload) : each)),
  }))
}
