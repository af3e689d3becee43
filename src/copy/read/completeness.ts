/** Finds the kinds that an export may have left out. The List that kubectl writes does not show which kinds were requested. */
import type { UnknownObject } from '../../api/object.js'
import type { Gap, Limit } from '../copy.js'
import { exportCommand } from './kinds.js'

export interface Completeness {
  readonly gaps: readonly Gap[]
  readonly assumptions: readonly string[]
  /** Returns whether an object of the kind that the files lack is also missing in the cluster. */
  readonly hasAllOf: (kind: string) => boolean
}

/** The limit of an object that the files never had. */
export const onlyInRehearsal: Limit = {
  uses: ['loss', 'drain'],
  otherwise: { changesNoResult: 'the cluster gets every object of the files, and gives no verdict on their source' },
}
const onlyInDrain: Limit = {
  uses: ['drain'],
  otherwise: { changesNoResult: 'only the verdict on a drain depends on the budgets of the source' },
}

/** Every cluster has objects of these kinds, and an export of selected kinds hardly ever has them all. */
const signsOfCompleteExport = ['Pod', 'Node', 'Namespace', 'Service', 'EndpointSlice', 'ServiceAccount', 'PriorityClass']
const workloadKinds = ['Pod', 'Deployment', 'ReplicaSet', 'ReplicationController', 'StatefulSet', 'DaemonSet']
/** No pod refers to these kinds, but they decide its outcome. One kind of a group shows that the group was exported. */
const surroundingKinds = [
  ['Namespace'],
  ['Service'],
  ['ResourceQuota', 'LimitRange'],
  ['ValidatingWebhookConfiguration', 'MutatingWebhookConfiguration'],
  ['ValidatingAdmissionPolicy'],
] as const
const budget = 'PodDisruptionBudget'

export function completenessOf(
  stored: readonly UnknownObject[],
  manifests: readonly UnknownObject[],
  listedKinds: ReadonlySet<string>,
): Completeness {
  // Files that no API server wrote describe a cluster, together with their manifests.
  const isFromServer = stored.some(({ metadata }) => metadata.resourceVersion)
  const storedKinds = new Set(stored.map(({ kind }) => kind))
  const shown = new Set([...listedKinds, ...storedKinds, ...(isFromServer ? [] : manifests.map(({ kind }) => kind))])
  // A collection tool writes typed lists, and requests its own selection of kinds.
  const isFromKubectl = !listedKinds.has('Pod')
  if (isFromKubectl && signsOfCompleteExport.every((kind) => storedKinds.has(kind))) {
    const assumptions = shown.has(budget) ? [] : [`The export looks complete, so its cluster is assumed to have no ${budget}.`]
    return { gaps: [], assumptions, hasAllOf: () => true }
  }

  const hasAllOf = (kind: string): boolean => listedKinds.has(kind)
  if (!workloadKinds.some((kind) => storedKinds.has(kind))) {
    const assumptions = storedKinds.has('Node') ? ['The nodes are assumed to run only the workloads of the files.'] : []
    return { gaps: [], assumptions, hasAllOf }
  }

  const gaps: Gap[] = []
  if (storedKinds.has('Node') && !shown.has('Pod')) gaps.push(gapOf(['Pod'], 'the placement of the workloads is unknown', onlyInRehearsal))
  if (!shown.has(budget)) gaps.push(gapOf([budget], 'they can block a drain that succeeds on the copy', onlyInDrain))
  const absent = surroundingKinds.filter((kinds) => !kinds.some((kind) => shown.has(kind))).map(([kind]) => kind)
  if (isFromServer && storedKinds.has('Pod') && absent.length > 0)
    gaps.push(gapOf(absent, 'they can reject new pods, or show an outage that the copy misses', onlyInRehearsal))
  return { gaps, assumptions: [], hasAllOf }
}

/** Returns a function that says whether the files would contain the Service of a webhook configuration, if the cluster had it. */
export function showsServices(
  stored: readonly UnknownObject[],
  listedKinds: ReadonlySet<string>,
  { hasAllOf }: Completeness,
): (namespace: string, configuration: UnknownObject) => boolean {
  const exported = stored.filter(({ metadata }) => metadata.resourceVersion)
  const hasWorkloads = exported.some(({ kind = '' }) => workloadKinds.includes(kind))
  const namespaces = new Set(stored.filter(({ kind }) => kind === 'Service').map(({ metadata }) => metadata.namespace))
  return (namespace, { metadata }) => {
    if (!hasWorkloads && !metadata.resourceVersion) return true
    // A collection tool can list the Services of only some namespaces.
    return listedKinds.has('Service') ? namespaces.has(namespace) : hasAllOf('Service')
  }
}

function gapOf(kinds: readonly string[], effect: string, limit: Limit): Gap {
  const names = new Intl.ListFormat('en-US', { type: 'disjunction' }).format(kinds)
  return {
    kind: kinds[0] ?? '',
    message: `The files contain no ${names}. If the cluster has any, ${effect}. For a complete export, run: ${exportCommand()}`,
    omitted: kinds.map((kind) => ({ subject: `${kind} objects`, limit })),
  }
}
