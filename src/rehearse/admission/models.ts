/** The source's webhooks are never called. An existing pod and the template that it came from show what they do. */
import { groupBy } from '../../api/lists.js'
import { controllerOf } from '../../api/owner.js'
import { initAndRegularContainers } from '../../api/pods/containers.js'
import { isPodFinished } from '../../api/pods/pod-state.js'
import type { ControllerRevision } from '../../api/types/apps-v1.js'
import type { Pod, PodTemplateSpec } from '../../api/types/core-v1.js'
import { revisionLabel } from '../../controllers/history/history.js'
import { objectsByKey } from '../../copy/copy.js'
import { isInferred } from '../../copy/seed/inferred.js'
import type { Inventory } from '../inventory.js'
import { podPolicies, unmetNeedOf } from '../../copy/policies/policies.js'

type Entry = readonly [key: string, value: string]

export interface Model {
  readonly template: PodTemplateSpec
  readonly admitted: Pod
  /** The labels and annotations that admission has added. */
  readonly labels: readonly Entry[]
  readonly annotations: readonly Entry[]
  /** True if something that the copy cannot see or run may have changed the pod. */
  readonly hasHiddenMutator: boolean
  /** True if the source evidently lists LimitRanges, so that a missing one has been deleted. */
  readonly listsLimitRanges: boolean
}

/** The labels and annotations that Kubernetes and the simulation give to one particular pod. */
const ownKeys = /^((topology|controller|batch|apps|statefulset)\.)?kubernetes\.io\/|quorate\.dev\//

export class Models {
  readonly #byRevision = new Map<string, Model>()
  readonly #byWorkload = new Map<string, Model>()
  readonly #source: Inventory

  constructor(source: Inventory, listedKinds: readonly string[]) {
    this.#source = source
    const { objects, namespaces } = source
    const revisions = objectsByKey<ControllerRevision>(objects, 'apps/v1', 'ControllerRevision')
    const kinds = new Set([...listedKinds, ...objects.map(({ kind }) => kind)])
    const listsWebhooks = kinds.has('MutatingWebhookConfiguration')
    const listsLimitRanges = kinds.has('LimitRange') || kinds.has('ResourceQuota')
    const siblings = groupBy(source.pods, revisionOf)
    const policies = podPolicies(objects)
    const skipsPolicy = policies.some((policy) => policy.kind === 'MutatingAdmissionPolicy' && unmetNeedOf(policy))
    for (const admitted of modelPods(source.pods)) {
      const template = this.#templateOf(admitted, revisions)
      if (!template) continue
      const namespace = namespaces.get(admitted.metadata.namespace ?? '')
      const lacksLabels = !namespace || isInferred(namespace)
      const isOpenShift = admitted.metadata.annotations?.['openshift.io/scc'] !== undefined
      const addedTo = (field: 'labels' | 'annotations'): Entry[] => {
        const maps = siblings.get(revisionOf(admitted))?.map(({ metadata }) => metadata[field] ?? {}) ?? []
        const entries = Object.entries(admitted.metadata[field] ?? {}).filter(([key]) => template.metadata?.[field]?.[key] === undefined)
        return entries.filter((entry) => isFromAdmission(entry, maps, policies.length > 0))
      }
      const model: Model = {
        template,
        admitted,
        labels: addedTo('labels'),
        annotations: addedTo('annotations'),
        listsLimitRanges,
        hasHiddenMutator: !listsWebhooks || skipsPolicy || lacksLabels || isOpenShift,
      }
      const id = source.workloadIdOf(admitted)
      this.#byRevision.set(revisionOf(admitted), model)
      if (isBetterModel(admitted, this.#byWorkload.get(id)?.admitted)) this.#byWorkload.set(id, model)
    }
  }

  /** Returns the model of the pod's revision, or else of its workload. */
  of(pod: Pod): Model | undefined {
    return this.#byRevision.get(revisionOf(pod)) ?? this.#byWorkload.get(this.#source.workloadIdOf(pod))
  }

  all(): Model[] {
    return [...this.#byRevision.values()]
  }

  #templateOf(pod: Pod, revisions: ReadonlyMap<string, ControllerRevision>): PodTemplateSpec | undefined {
    const controller = this.#source.controllerOf(pod)
    if (controller?.kind !== 'StatefulSet' && controller?.kind !== 'DaemonSet') return controller?.spec?.template
    const hash = pod.metadata.labels?.[revisionLabel]
    const name = controller.kind === 'DaemonSet' ? `${controller.metadata.name}-${hash}` : hash
    const data = revisions.get(`${pod.metadata.namespace}/${name}`)?.data as { spec?: { template?: PodTemplateSpec } } | undefined
    const template = data?.spec?.template
    // The copy makes up the template of an earlier revision that the source lacks.
    return template?.metadata?.annotations?.['quorate.dev/earlier-revision'] ? undefined : template
  }
}

/** People and operators mark single pods, such as a leader. But a pod that is older than a policy can lack a key that the policy needs. */
function isFromAdmission([key, value]: Entry, ofSiblings: readonly Record<string, string>[], hasPolicies: boolean): boolean {
  return !ownKeys.test(key) && ofSiblings.every((map) => map[key] === value || (hasPolicies && map[key] === undefined))
}

/** Returns one pod of each revision of each controller. */
export function modelPods(pods: readonly Pod[]): Set<Pod> {
  const best = new Map<string, Pod>()
  for (const pod of pods) {
    const revision = revisionOf(pod)
    if (!isPodFinished(pod) && isBetterModel(pod, best.get(revision))) best.set(revision, pod)
  }
  return new Set(best.values())
}

export function revisionOf(pod: Pod): string {
  return `${controllerOf(pod)?.uid}/${pod.metadata.labels?.[revisionLabel]}`
}

/** The newest pod shows the current rules best, unless it has missed an injection. */
function isBetterModel(pod: Pod, other: Pod | undefined): boolean {
  if (!other) return true
  const surplus = initAndRegularContainers(pod.spec).length - initAndRegularContainers(other.spec).length
  return surplus === 0 ? (pod.metadata.creationTimestamp ?? '') > (other.metadata.creationTimestamp ?? '') : surplus > 0
}
