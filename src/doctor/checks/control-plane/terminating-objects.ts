import { type GroupVersionResource, keyOf, type KubeObject } from '../../../api/object.js'
import { podReferences } from '../../../api/pods/references.js'
import { builtinResources } from '../../../api/registry.js'
import { humanDuration } from '../../../api/tables/human-duration.js'
import type { CustomResourceDefinition } from '../../../api/types/apiextensions-v1.js'
import { resources } from '../../../client/resources.js'
import { msSince } from '../../objects/age.js'
import { type Advice, type Check, type Finding, withReason } from '../../findings/check.js'
import { lastResort, logCommand } from '../../objects/kubectl.js'
import { isOutOfReach, unlessFailed } from '../../reads/out-of-reach.js'
import { PartlyChecked } from '../../findings/partly-checked.js'
import { perRun } from '../../snapshot/per-run.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import { accountOf, customGroupOf, permissionsSubject, type Subject, subjectOf, subjectText } from '../../objects/subject.js'
import { distinctBy, grouped } from '../../objects/workloads.js'
import { gapOf, readPolicy } from '../application/access-gap.js'
import { linesOf, workloadLogs } from '../application/workload-logs.js'
import type { Conclusion } from '../../findings/conclusion.js'
import { entriesText, type Entry, named } from '../../objects/lookups.js'
import { domainWords, hasWord, stoppedFinalizer } from '../../resources/controller.js'
import { attempt, type CustomObjects, discoveredObjects, type Kind, qualifiedName } from '../../resources/custom-objects.js'
import { finalizerAdvice, unremovedText } from './finalizers.js'
import { notableDefinitions } from '../../resources/notable-definitions.js'

/** Controllers that delete cloud resources need a few minutes. */
export const deletionMs = 180_000
const namesMax = 4
/** These kinds have a check of their own, or are numerous and have no finalizers in practice. */
const skippedKind = /^(?:Pod|Namespace|CustomResourceDefinition|Event|Lease|Endpoints|ComponentStatus)$/

interface Held extends Entry {
  readonly of: GroupVersionResource
  readonly finalizers: readonly string[]
}

/** Finds objects of any kind that were deleted and that a finalizer still holds. */
export const terminatingObjects: Check = {
  id: 'terminating-objects',
  area: 'control-plane',
  title: 'deleted objects that a finalizer still holds',
  explanation: {
    reads: 'The metadata of objects of every kind, including custom resources.',
    manually: 'For an object with a deletionTimestamp, find the controller that owns each of its finalizers.',
    commands: ['kubectl get KIND NAME -n NAMESPACE -o yaml'],
  },
  async run(cluster) {
    const { held, unlisted } = await heldObjects(cluster)
    const groups = grouped(held, ({ subject, finalizers }) =>
      // Report protected volumes separately, because each has its own user.
      finalizers.some(isProtection) ? subjectText(subject) : `${subject.namespace} ${finalizers.join()}`,
    )
    const findings = await Promise.all(groups.map((group) => findingOf(cluster, group)))
    if (unlisted.length === 0) return findings
    // A server error matters more than a missing permission, so it comes first.
    const failed = unlisted.filter(({ error }) => error.code !== 403)
    const names = (failed[0] ? failed : unlisted).map(({ name }) => name)
    const kinds = names.slice(0, namesMax).join(', ') + (names.length > namesMax ? ` and ${names.length - namesMax} more kinds` : '')
    const why = failed[0] ? `cannot list ${kinds}: ${failed[0].error.message}` : cluster.deniedPrefix + kinds
    throw new PartlyChecked(why, findings, !failed.every(({ error }) => isOutOfReach(error)))
  },
}

/** Returns the time since an object was deleted, or 0 if it was not. */
export const terminatingMs = ({ nowMs }: Snapshot, { metadata }: KubeObject): number =>
  metadata.deletionTimestamp ? msSince(nowMs, metadata.deletionTimestamp) : 0

/** Returns the objects that a finalizer has held for longer than usual, except pods and namespaces, and the kinds whose lists failed. */
export const heldObjects = perRun(async (cluster) => {
  const [definitions, custom] = await Promise.all([attempt(notableDefinitions(cluster)), discoveredObjects(cluster)])
  const reads = kindsToList(definitions.items, custom).map(async (of) => ({
    of,
    name: qualifiedName(of),
    ...(await attempt(cluster.metadata(of))),
  }))
  const lists = await Promise.all(reads)
  const objects = [...lists.flatMap(({ of, items }) => items.map((object) => ({ of, object }))), ...custom.objects]
  const held = objects.flatMap(({ of, object }): readonly Held[] => {
    // Skip foreground deletion, because it waits for a dependent, which is reported itself.
    const finalizers = object.metadata.finalizers?.filter((each) => each !== 'foregroundDeletion') ?? []
    if (finalizers.length === 0 || terminatingMs(cluster, object) <= deletionMs) return []
    return [{ of, object, finalizers, subject: { ...subjectOf(of.kind, object), ...customGroupOf(`${of.group}/${of.version}`) } }]
  })
  const results = [{ name: 'customresourcedefinitions', ...definitions }, ...lists]
  return { held, unlisted: results.flatMap(({ name, error }) => (error ? { name, error } : [])) }
})

/** Returns the built-in kinds, and the custom ones that discovery has not provided, as in the bundle of an earlier release. */
function kindsToList(
  definitions: readonly CustomResourceDefinition[],
  { kinds, gaps }: CustomObjects,
): readonly Omit<Kind, 'namespaced'>[] {
  const builtin = builtinResources().filter(
    ({ kind, version, verbs }) => /^v\d+$/.test(version) && verbs.includes('list') && !skippedKind.test(kind),
  )
  // Use the storage version, which can be listed without a conversion webhook.
  const custom = definitions.flatMap(({ spec: { group, names, versions } }) => {
    const version = versions.find(({ served, storage }) => served && storage)?.name
    return version ? { group, version, resource: names.plural, kind: names.kind } : []
  })
  // Skip a kind that has timed out, because a second list would double the wait.
  const silent = gaps.filter(({ error }) => error.code === 504).map(({ of }) => of)
  const known = new Set([...kinds, ...silent].map(qualifiedName))
  return distinctBy([...builtin, ...custom], qualifiedName).filter((of) => !known.has(qualifiedName(of)))
}

const isProtection = (finalizer: string): boolean => /^kubernetes\.io\/pvc?-protection$/.test(finalizer)

async function findingOf(cluster: Snapshot, group: readonly [Held, ...Held[]]): Promise<Finding> {
  const [{ of, subject, object, finalizers }] = group
  const { why, because = [], about = [], ...advice } = await obstacleOfObject(cluster, group[0])
  const definition = { kind: 'CustomResourceDefinition', namespace: '', name: qualifiedName(of) }
  return {
    ...withReason(`${entriesText(group)} cannot be deleted`, why),
    about: [...group.map((each) => each.subject), ...about],
    because: [...because, { kind: 'Namespace', namespace: '', name: subject.namespace }, definition],
    evidence: [`terminating for ${humanDuration(terminatingMs(cluster, object))}, with finalizers: ${finalizers.join(', ')}`],
    ...advice,
  }
}

/** Returns why a finalizer is not removed, and what to do about it. */
export async function obstacleOfObject(cluster: Snapshot, held: Held): Promise<Conclusion> {
  const { subject, object, finalizers } = held
  const user = finalizers.some(isProtection) && (await userOf(cluster, subject))
  if (user) return user
  const stopped = stoppedFinalizer(cluster, finalizers)
  if (stopped) return { ...stopped, why: `${unremovedText(finalizers)}, and ${stopped.why}` }
  return (await denied(cluster, held)) ?? finalizerAdvice(cluster, subject, object, finalizers)
}

/** Finds a workload that logs denied requests, and that is named after a finalizer or logs the finalizer or the held object. */
async function denied(cluster: Snapshot, { of, subject, finalizers }: Held): Promise<Conclusion | undefined> {
  const isAboutHeld = (line: string): boolean =>
    finalizers.some((each) => line.includes(each)) || (/delet|finaliz|clean/i.test(line) && line.split(/[^\w.-]+/).includes(subject.name))
  const candidates = (await workloadLogs(cluster))
    .map((log) => ({ pods: log.pods, owner: cluster.workloadOf(log.pods[0]), lines: linesOf(log) }))
    .filter(({ lines }) => lines.some((line) => /\b403\b|forbidden/i.test(line)))
    .filter(({ owner, lines }) => lines.some(isAboutHeld) || hasWord(owner.name, finalizers.flatMap(domainWords)))
  const found = candidates.find(({ owner }) => owner.namespace === subject.namespace) ?? candidates[0]
  if (!found) return undefined
  const { pods, owner, lines } = found
  const account = accountOf(pods[0])
  const request = { account, group: of.group, resource: of.resource, namespace: subject.namespace, objectName: subject.name }
  const policy = await unlessFailed(readPolicy(cluster))
  // Either verb can remove a finalizer, so both must be denied.
  const gap = policy && gapOf({ ...request, verb: 'update' }, policy) && gapOf({ ...request, verb: 'patch' }, policy)
  return {
    why: `${unremovedText(finalizers)}, and ${subjectText(owner)} ${gap ? 'has no permission to remove it' : 'logs that its requests are forbidden'}`,
    about: [owner],
    because: pods.map(permissionsSubject),
    remedy: gap
      ? `That workload seems to own the finalizer, but ${gap.why}. ${gap.remedy}`
      : 'That workload seems to own the finalizer. Find the forbidden request in its log, and grant the permission.',
    // A similar name alone does not justify a command that grants permissions.
    commands: gap && lines.some(isAboutHeld) ? gap.commands : [logCommand(pods[0])],
  }
}

/** Finds the user of a protected volume or PVC. Removing the finalizer instead could destroy data that is in use. */
async function userOf(cluster: Snapshot, { kind, namespace, name }: Subject): Promise<Conclusion | undefined> {
  const deletion = (user: Subject, noun: string): Advice => ({
    remedy: `If the data is no longer needed, delete the ${noun}. The command saves only its manifest, so first copy any files that you need from the volume.`,
    commands: lastResort(user),
  })
  if (kind === 'PersistentVolume') {
    const volume = named(await cluster.list(resources.persistentVolumes), name)
    const claim = volume?.status?.phase === 'Bound' ? volume.spec?.claimRef : undefined
    const user = claim && subjectOf('PersistentVolumeClaim', { metadata: claim })
    return user && { why: `it is still bound to PVC ${user.namespace}/${user.name}`, because: [user], ...deletion(user, 'PVC') }
  }
  const scheduled = cluster.pods.filter(({ metadata, spec }) => metadata.namespace === namespace && spec?.nodeName)
  const pod = scheduled.find((each) => [...podReferences(each).persistentVolumeClaims].includes(name))
  if (!pod) return undefined
  const user = subjectOf('Pod', pod)
  return { why: `pod ${keyOf(pod)} still uses it`, because: pod.metadata.deletionTimestamp ? [user] : [], ...deletion(user, 'pod') }
}
