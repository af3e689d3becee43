/** Recognizes peers by their structure: replicas with identities of their own, which may vote or share out copies of their data. */
import { groupBy } from '../../api/lists.js'
import { keyOf } from '../../api/object.js'
import { controllerOf } from '../../api/owner.js'
import type { Pod, PodSpec } from '../../api/types/core-v1.js'
import type { PodDisruptionBudget } from '../../api/types/policy-v1.js'
import { isBatchPod, isBuiltInController, type Workload } from '../inventory.js'
import type { ServedPorts } from './ports.js'
import { componentLabel, serverImagesOf } from './quorum-systems.js'

/** Two replicas are usually a primary and its standby. A quorum of two would tolerate no failure. */
export const peersMin = 3

/** Ends the name of one member of a set, as in "store-a", "store-12" or "store3". */
const ordinal = /(?:-[a-z]{1,2}|-?\d{1,4})$/

/** Returns true for a StatefulSet, and for an operator's servers that each have a DNS name or a claim of their own. */
export function hasIdentities({ kind, pods }: Workload): boolean {
  if (kind === 'StatefulSet') return true
  const areDistinct = (identityOf: (pod: Pod) => string | undefined): boolean =>
    new Set(pods.map(identityOf).filter(Boolean)).size === pods.length
  return pods.length > 0 && pods.every(isOperatorServer) && (areDistinct(({ spec }) => spec?.hostname) || areDistinct(claimsOf))
}

function isOperatorServer(pod: Pod): boolean {
  const owner = controllerOf(pod)
  return owner !== undefined && !isBuiltInController(owner) && !isBatchPod(pod)
}

function claimsOf({ spec }: Pod): string | undefined {
  return spec?.volumes?.flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []).join()
}

export function hasOneReplica({ object }: Workload): boolean {
  return object?.spec?.replicas === 1
}

export function hasStorage({ object }: Workload): boolean {
  return hasDataVolume(object?.spec?.template?.spec)
}

/** Returns whether a volume outlives the pod. */
export function hasDataVolume(spec: PodSpec | undefined): boolean {
  return spec?.volumes?.some((volume) => volume.persistentVolumeClaim ?? volume.hostPath) ?? false
}

/**
 * Returns the sets that have one workload for each member. The members run the same program under numbered names. Because those could
 * also be separate tenants or shards, they must be Deployments with the same owner, or share a budget and their Service ports.
 */
export function numberedSets(
  workloads: readonly Workload[],
  budgetsOf: (workload: Workload) => readonly PodDisruptionBudget[],
  ports: ServedPorts,
): Workload[][] {
  const sets = groupBy(workloads, (workload) => {
    const { kind, namespace, name, object, pods } = workload
    const [pod] = pods
    if (!object || !pod || !hasOneReplica(workload) || !ordinal.test(name)) return undefined
    const owner = kind === 'Deployment' ? controllerOf(object)?.uid : undefined
    const budgets = budgetsOf(workload).map(keyOf).join()
    const bond = owner ?? (budgets && `${budgets} ${ports.roleOf(workload, { sharesService: false })}`)
    const program = [serverImagesOf(pod.spec?.containers ?? []), pod.metadata.labels?.[componentLabel]]
    return bond ? [kind, namespace, name.replace(ordinal, ''), bond, ...program].join('\n') : undefined
  })
  sets.delete(undefined)
  return [...sets.values()].filter(({ length }) => length >= peersMin)
}
