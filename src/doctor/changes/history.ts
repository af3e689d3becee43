/** Collects the objects of one namespace, with the latest change of each. It is read only for a namespace that has a problem. */
import type { KubeObject, TypedResource } from '../../api/object.js'
import type { RoleBinding } from '../../api/types/rbac-v1.js'
import { resources } from '../../client/resources.js'
import { entriesIn } from '../objects/lookups.js'
import { customObjects } from '../resources/custom-objects.js'
import { configMapsIn } from '../snapshot/config-maps.js'
import { unlessFailed } from '../reads/out-of-reach.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import { type Subject, subjectText } from '../objects/subject.js'
import type { Change, ReportedChange } from '../findings/change.js'
import { type Dependencies, dependenciesOf, type Member } from './dependencies.js'
import { fullDisclosure } from '../findings/difference-text.js'
import type { DifferenceTest } from '../findings/differences.js'
import { safeDisclosures } from './disclosure.js'
import { editOf, lastApplied } from './edits.js'
import { deletionsOf, type Release, releaseOf } from './helm-changes.js'
import { helmHistories, isHelmRecord, manifestKey, releaseAnnotation, releaseNamespaceAnnotation } from './helm-records.js'
import { type Revision, revisionsIn, rolloutOf } from './revisions.js'
import { routineTest } from './routine.js'

export interface History {
  /** The objects by their `subjectText`. */
  readonly objects: ReadonlyMap<string, KubeObject>
  readonly changes: readonly ReportedChange[]
  readonly dependencies: Dependencies
  readonly isRoutine: DifferenceTest
}

const listedKinds: Readonly<Record<string, TypedResource<KubeObject>>> = {
  Deployment: resources.deployments,
  StatefulSet: resources.statefulSets,
  DaemonSet: resources.daemonSets,
  CronJob: resources.cronJobs,
  Service: resources.services,
  Ingress: resources.ingresses,
  NetworkPolicy: resources.networkPolicies,
  ServiceAccount: resources.serviceAccounts,
  Role: resources.roles,
  RoleBinding: resources.roleBindings,
  PersistentVolumeClaim: resources.persistentVolumeClaims,
  ResourceQuota: resources.resourceQuotas,
  LimitRange: resources.limitRanges,
}
/** Bounds the requests on a cluster in which everything fails. */
const namespacesMax = 500

const histories = new WeakMap<Snapshot, Map<string, Promise<History>>>()

export async function historyOf(cluster: Snapshot, namespace: string): Promise<History> {
  const known = histories.get(cluster) ?? new Map<string, Promise<History>>()
  if (known.size >= namespacesMax && !known.has(namespace) && !cluster.isComplete && namespace !== cluster.namespace) {
    cluster.unseen.push({ check: 'changes', why: `only --complete reads the changes in more than ${namespacesMax} namespaces` })
    return { objects: new Map(), changes: [], dependencies: new Map(), isRoutine: () => false }
  }
  const history = known.get(namespace) ?? readHistory(cluster, namespace)
  histories.set(cluster, known.set(namespace, history))
  return history
}

async function readHistory(cluster: Snapshot, namespace: string): Promise<History> {
  const lists = new Map<string, readonly KubeObject[] | undefined>([
    ['ConfigMap', await configMapsIn(cluster, namespace)],
    ['Secret', await unlessFailed(cluster.metadata(resources.secrets))],
  ])
  for (const [kind, of] of Object.entries(listedKinds)) lists.set(kind, await unlessFailed(cluster.list(of)))
  const local: readonly Member[] = [
    ...entriesIn(Object.fromEntries(lists)),
    ...((await unlessFailed(customObjects(cluster)))?.objects ?? []).map((each) => ({ ...each, isCustom: true })),
  ].filter(({ subject }) => subject.namespace === namespace && !isHelmRecord(subject.name))
  const all = [...local, ...((await unlessFailed(clusterGrantsOf(cluster, namespace))) ?? [])]
  const objects = new Map<string, KubeObject>(all.map(({ subject, object }) => [subjectText(subject), object]))

  const revisions = await revisionsIn(cluster, namespace, all)
  const helm = (await unlessFailed(helmHistories(cluster)))?.filter(([latest]) => latest.namespace === namespace)
  const releases = await Promise.all((helm ?? []).map((history) => releaseOf(cluster, history)))

  const isGone = (subject: Subject): boolean =>
    !subject.group && lists.get(subject.kind) !== undefined && !objects.has(subjectText(subject))
  const changes = [
    ...all.flatMap((member) => changesOf(member, revisions, releases)),
    ...releases.flatMap((release) => deletionsOf(release, namespace, isGone)),
  ]
  // Keep the deleted objects among the dependencies, because others can still refer to them.
  const deleted = changes.flatMap(({ verb, subject }) => (verb === 'deleted' ? [{ subject, object: { metadata: {} } }] : []))
  const disclosureOf = cluster.showsValues ? () => fullDisclosure : safeDisclosures(all)
  const reported = changes.map((change) => ({
    ...change,
    ageMs: change.atMs === undefined ? undefined : Math.max(0, cluster.nowMs - change.atMs),
    disclosure: disclosureOf(change.subject),
  }))
  return { objects, changes: reported, dependencies: dependenciesOf([...all, ...deleted]), isRoutine: routineTest(all) }
}

/** Returns the ClusterRoleBindings and ClusterRoles of the namespace's ServiceAccounts. */
async function clusterGrantsOf(cluster: Snapshot, namespace: string): Promise<readonly Member[]> {
  const isHere = ({ metadata, subjects = [] }: RoleBinding): boolean => [metadata, ...subjects].some((each) => each.namespace === namespace)
  const bindings = (await cluster.list(resources.clusterRoleBindings)).filter(isHere)
  const references = [...bindings, ...(await cluster.list(resources.roleBindings)).filter(isHere)].map(({ roleRef }) => roleRef)
  const names = new Set(references.flatMap(({ kind, name }) => (kind === 'ClusterRole' ? [name] : [])))
  // Skip aggregated roles, whose rules change whenever an add-on is installed.
  const roles = (names.size > 0 ? await cluster.list(resources.clusterRoles) : []).filter(
    ({ metadata, aggregationRule }) => names.has(metadata.name ?? '') && !aggregationRule,
  )
  return entriesIn({ ClusterRoleBinding: bindings, ClusterRole: roles })
}

function changesOf(member: Member, revisions: readonly Revision[], releases: readonly Release[]): Change[] {
  const { subject, object } = member
  const { [releaseAnnotation]: releaseName, [releaseNamespaceAnnotation]: home = subject.namespace } = object.metadata.annotations ?? {}
  const release = releases.find(({ name }) => name === releaseName && home === subject.namespace)
  const manifest = release?.manifests.get(manifestKey(subject)) ?? lastApplied(subject, object)
  const upgrade = release?.upgraded.find((each) => manifestKey(each.subject) === manifestKey(subject))
  const rollout = rolloutOf(member, revisions)
  const edit = editOf(subject, object, manifest)
  // Prefer a revision, which describes a pod template better than the managed fields do.
  const isOutsideTemplate = edit?.differences.some(({ path }) => path[1] !== 'template')
  const changes = [rollout, !rollout || isOutsideTemplate ? edit : undefined].filter((each) => each !== undefined)
  if (upgrade) return [upgrade, ...changes.filter(({ manager }) => manager !== 'helm')]
  return changes.map((change) => {
    if (!release || change.manager !== 'helm') return change
    // Offer no rollback for the change of an earlier revision, because it would keep that change and undo others.
    return { ...change, rollback: (change.atMs ?? 0) >= release.upgradedAtMs ? release.rollback : [], rollbackScope: 'release' }
  })
}
