/** Lists the kinds that a copy holds. */
import type { ResourceInfo } from '../../api/kinds.js'
import { type KubeObject, keyOf, parseApiVersion } from '../../api/object.js'
import { builtinKind, builtinResources } from '../../api/registry.js'
import { olderVersionsOf } from './older-versions.js'

/**
 * The resources of a live copy, in the order in which they are read. Lists are not atomic, and an object is created after those that it
 * refers to. So each stage comes before the stages that it refers to, which then include the objects that were created in the meantime.
 */
const stages = [
  'pods endpointslices volumeattachments',
  'replicasets jobs controllerrevisions persistentvolumeclaims resourceclaims csinodes resourceslices horizontalpodautoscalers',
  `nodes deployments statefulsets daemonsets cronjobs replicationcontrollers poddisruptionbudgets persistentvolumes csistoragecapacities
  resourceclaimtemplates devicetaintrules mutatingwebhookconfigurations validatingwebhookconfigurations ingresses networkpolicies
  services serviceaccounts resourcequotas limitranges validatingadmissionpolicybindings mutatingadmissionpolicybindings`,
  `namespaces priorityclasses runtimeclasses storageclasses volumeattributesclasses csidrivers deviceclasses ingressclasses servicecidrs
  validatingadmissionpolicies mutatingadmissionpolicies`,
]

/** Returns the resources of each stage, in their preferred versions. */
export function copiedResources(): ResourceInfo[][] {
  return stages.map((names) => names.split(/\s+/).flatMap((name) => builtinResources().find(({ resource }) => resource === name) ?? []))
}

/** A live copy does not request these kinds, but manifests often come with them. */
const kindsOnlyInFiles = ['ConfigMap', 'Secret', 'Role', 'RoleBinding', 'ClusterRole', 'ClusterRoleBinding', 'Lease', 'Endpoints']
let liveKinds: ReadonlySet<string> | undefined

/** Returns true for a kind that the copy of a live cluster holds. */
export function isLiveKind(kind: string): boolean {
  liveKinds ??= new Set(copiedResources().flatMap((stage) => stage.map((info) => info.kind)))
  return liveKinds.has(kind)
}

export function isCopiedKind(kind: string): boolean {
  return isLiveKind(kind) || kindsOnlyInFiles.includes(kind)
}

/** Returns the command that exports a cluster. kubectl fails on a kind that is not served, so it names only the kinds of v1.31. */
export function exportCommand(): string {
  const names = copiedResources()
    .flat()
    .filter((info) => olderVersionsOf(info).length === 0)
    .map(({ resource, shortNames }) => shortNames[0] ?? resource)
  return `kubectl get -A -o json ${names.join(',')} > cluster.json`
}

/** Returns the built-in resource of an object or a reference, if Quorate serves its version. */
export function builtinOf({ apiVersion = '', kind = '' }: Omit<KubeObject, 'metadata'>): ResourceInfo | undefined {
  return builtinKind({ ...parseApiVersion(apiVersion), kind })
}

/** Returns a key that is the same for all versions of an object. */
export function identityOf(object: KubeObject): string {
  return `${parseApiVersion(object.apiVersion ?? '').group}/${object.kind}/${keyOf(object)}`
}
