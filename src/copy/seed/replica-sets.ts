/** Gives each Deployment exactly one ReplicaSet with its template, so that the copy starts no rollout. */
import { groupBy } from '../../api/lists.js'
import { isReady } from '../../api/conditions.js'
import { controllerOf } from '../../api/owner.js'
import { isPodActive } from '../../api/pods/pod-state.js'
import type { Deployment, ReplicaSet } from '../../api/types/apps-v1.js'
import type { Pod, PodTemplateSpec } from '../../api/types/core-v1.js'
import { podTemplateHashLabel, replicasOf, revisionOf, sameTemplate } from '../../controllers/deployment/replica-sets.js'
import { makeReplicaSet } from '../../controllers/deployment/revision.js'
import { type Draft, typeOf } from './draft.js'
import { earlierTemplate, oldestFirst } from './templates.js'

export function seedReplicaSets(draft: Draft): void {
  const podsByDeployment = groupBy(draft.list<Pod>('v1/Pod'), deploymentKeyOf)
  for (const [key, pods] of podsByDeployment) {
    const deployment = draft.get<Deployment>('apps/v1/Deployment', key)
    if (deployment) inferReplicaSets(draft, deployment, pods)
  }
  const setsByOwner = groupBy(draft.list<ReplicaSet>('apps/v1/ReplicaSet'), (set) => controllerOf(set)?.uid)
  for (const { metadata, spec } of draft.list<Deployment>('apps/v1/Deployment')) {
    // The controller takes the oldest of several matches for the current one.
    const matches = (setsByOwner.get(metadata.uid) ?? []).filter((set) => sameTemplate(set.spec?.template, spec?.template))
    matches.sort((a, b) => Number(revisionOf(b) - revisionOf(a)) || replicasOf(b) - replicasOf(a))
    for (const set of matches.slice(1))
      draft.put({ ...set, spec: { ...set.spec, template: earlierTemplate(set.spec?.template ?? {}, set) } })
  }
}

/** Returns the key that the pod's Deployment would have, or an empty string. A Deployment names its ReplicaSets NAME-HASH. */
function deploymentKeyOf(pod: Pod): string {
  const owner = controllerOf(pod)
  return owner && typeOf(owner) === 'apps/v1/ReplicaSet' ? `${pod.metadata.namespace}/${owner.name.replace(/-[^-]+$/, '')}` : ''
}

/** Adds the ReplicaSets that the pods name. The one whose first pod is the newest becomes the current one. */
function inferReplicaSets(draft: Draft, deployment: Deployment, all: readonly Pod[]): void {
  const groups = [...groupBy(oldestFirst(all.filter(isPodActive)), (pod) => controllerOf(pod)?.name)]
  const latest = Math.max(Number(revisionOf(deployment)), groups.length)
  for (const [age, [name, pods]] of groups.toReversed().entries()) {
    const [first] = pods
    if (!first || draft.get('apps/v1/ReplicaSet', `${first.metadata.namespace}/${name}`)) continue
    const { creationTimestamp, labels: podLabels } = first.metadata
    const hash = podLabels?.[podTemplateHashLabel]
    const hashLabels: Record<string, string> = hash ? { [podTemplateHashLabel]: hash } : {}
    const { selector, template: given } = deployment.spec ?? {}
    const labels = { ...given?.metadata?.labels, ...hashLabels }
    const template: PodTemplateSpec = { ...given, metadata: { ...given?.metadata, labels } }
    const set = makeReplicaSet(deployment, BigInt(latest - age))
    const ready = pods.filter(isReady).length
    draft.infer<ReplicaSet>({
      ...set,
      metadata: { ...set.metadata, name, uid: controllerOf(first)?.uid, labels, creationTimestamp, generation: 1 },
      spec: {
        ...set.spec,
        replicas: pods.length,
        selector: { ...selector, matchLabels: { ...selector?.matchLabels, ...hashLabels } },
        template,
      },
      status: {
        replicas: pods.length,
        fullyLabeledReplicas: pods.length,
        readyReplicas: ready,
        availableReplicas: ready,
        observedGeneration: 1,
      },
    })
  }
}
