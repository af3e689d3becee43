/**
 * Gives each StatefulSet and DaemonSet exactly one ControllerRevision with its template, under the name that its updated pods carry.
 * Otherwise the controller would compute another hash than the source did, and would replace every pod.
 */
import { groupBy } from '../../api/lists.js'
import type { KubeObject } from '../../api/object.js'
import { controllerOf } from '../../api/owner.js'
import type { ControllerRevision, DaemonSet, StatefulSet } from '../../api/types/apps-v1.js'
import type { Pod } from '../../api/types/core-v1.js'
import { isUpdated } from '../../controllers/daemonset/daemon-pods.js'
import { byRevision, isOfTemplate, makeRevision, nextRevision, revisionLabel, templatePatch } from '../../controllers/history/history.js'
import type { Draft } from './draft.js'
import { earlierTemplate, oldestFirst } from './templates.js'

interface History {
  /** The workload's pods and revisions, oldest first. */
  readonly pods: readonly Pod[]
  readonly revisions: readonly ControllerRevision[]
}

const fallbackHash = 'copied'

export function seedRevisions(draft: Draft): void {
  const ownerUid = (object: KubeObject): string | undefined => controllerOf(object)?.uid
  const pods = groupBy(draft.list<Pod>('v1/Pod'), ownerUid)
  const revisions = groupBy(draft.list<ControllerRevision>('apps/v1/ControllerRevision').sort(byRevision), ownerUid)
  const historyOf = ({ metadata: { uid } }: KubeObject): History => ({
    pods: oldestFirst(pods.get(uid) ?? []),
    revisions: revisions.get(uid) ?? [],
  })
  for (const set of draft.list<StatefulSet>('apps/v1/StatefulSet')) seedStatefulSet(draft, set, historyOf(set))
  for (const set of draft.list<DaemonSet>('apps/v1/DaemonSet')) seedDaemonSet(draft, set, historyOf(set))
}

function seedStatefulSet(draft: Draft, set: StatefulSet, { pods, revisions }: History): void {
  const { updateRevision, currentRevision } = set.status ?? {}
  const name = updateRevision || revisions.at(-1)?.metadata.name || labelOf(pods.at(-1)) || `${set.metadata.name}-${fallbackHash}`
  const number = nextRevision(revisions)
  // The pods below a rollout's partition are recreated from the current revision.
  if (currentRevision && currentRevision !== name) draft.infer(asEarlier(set, revisionOf(set, currentRevision, number)))
  makeLatest(draft, set, revisions, revisionOf(set, name, number + 1))
  labelPods(draft, pods, name)
}

function seedDaemonSet(draft: Draft, set: DaemonSet, { pods, revisions }: History): void {
  const latest = revisions.findLast(labelOf)
  const hash = labelOf(latest ?? pods.find((pod) => isUpdated(set, pod, fallbackHash)) ?? pods.at(-1)) ?? fallbackHash
  makeLatest(draft, set, revisions, latest ?? revisionOf(set, `${set.metadata.name}-${hash}`, nextRevision(revisions)))
  labelPods(draft, pods, hash)
}

function labelOf(object: KubeObject | undefined): string | undefined {
  return object?.metadata.labels?.[revisionLabel]
}

function revisionOf(owner: StatefulSet | DaemonSet, name: string, revision: number): ControllerRevision {
  const kind = { group: 'apps', version: 'v1', kind: owner.kind ?? '' }
  const made = makeRevision({ owner, kind, template: owner.spec?.template ?? {}, revision, hashLabel: revisionLabel, collisionCount: 0 })
  const labels = { ...made.metadata.labels, [revisionLabel]: name.slice(`${owner.metadata.name}-`.length) }
  return { ...made, metadata: { ...made.metadata, name, labels } }
}

function asEarlier({ spec }: StatefulSet | DaemonSet, revision: ControllerRevision): ControllerRevision {
  return { ...revision, data: templatePatch(earlierTemplate(spec?.template ?? {}, revision)) }
}

function makeLatest(
  draft: Draft,
  set: StatefulSet | DaemonSet,
  revisions: readonly ControllerRevision[],
  latest: ControllerRevision,
): void {
  const template = set.spec?.template ?? {}
  draft.infer(latest)
  for (const revision of revisions) {
    if (revision.metadata.name === latest.metadata.name) draft.put({ ...revision, data: templatePatch(template) })
    else if (isOfTemplate(revision, template)) draft.put(asEarlier(set, revision))
  }
}

/** A pod of a trimmed export can lack the label, and would count as outdated. */
function labelPods(draft: Draft, pods: readonly Pod[], value: string): void {
  for (const pod of pods)
    if (!labelOf(pod)) draft.put({ ...pod, metadata: { ...pod.metadata, labels: { ...pod.metadata.labels, [revisionLabel]: value } } })
}
