/** Finds the latest change of a workload's pod template, from its ReplicaSets or ControllerRevisions. */
import type { KubeObject } from '../../api/object.js'
import type { ControllerRevision, ReplicaSet } from '../../api/types/apps-v1.js'
import type { PodTemplateSpec } from '../../api/types/core-v1.js'
import { sh } from '../../base/shell-word.js'
import { annotations, podTemplateHashLabel } from '../../controllers/deployment/replica-sets.js'
import type { Page } from '../reads/cluster-view.js'
import { kubectlOn } from '../objects/kubectl.js'
import { unlessFailed } from '../reads/out-of-reach.js'
import { readObject } from '../reads/read-object.js'
import type { Snapshot } from '../snapshot/snapshot.js'
import type { Subject } from '../objects/subject.js'
import type { Change } from '../findings/change.js'
import type { Member } from './dependencies.js'
import { type Difference, differences } from '../findings/differences.js'
import { editorsOf } from './edits.js'

export interface Revision {
  readonly record: KubeObject
  readonly number: number
  readonly template: PodTemplateSpec | undefined
  /** Whether its pods still serve, which shows that it works. */
  readonly isServing: boolean
}

/** Returns whether `kubectl rollout` works on the subject. */
export const hasRollouts = ({ kind, group }: Subject): boolean => !group && /^(?:Deployment|StatefulSet|DaemonSet)$/.test(kind)

/** Returns the known revisions in a namespace. ControllerRevisions are large, so they are read only if one of its members has them. */
export async function revisionsIn(cluster: Snapshot, namespace: string, members: readonly Member[]): Promise<readonly Revision[]> {
  const sets = cluster.known.replicaSets?.filter(({ metadata }) => metadata.namespace === namespace) ?? []
  const path = `/apis/apps/v1/namespaces/${encodeURIComponent(namespace)}/controllerrevisions`
  const hasRecords = members.some(({ subject }) => subject.kind === 'StatefulSet' || subject.kind === 'DaemonSet')
  const records = hasRecords ? await unlessFailed(readObject<Partial<Page<ControllerRevision>>>(cluster, path)) : undefined
  return [...sets.map(revisionOfSet), ...(records?.items ?? []).map(revisionOfRecord)]
}

function revisionOfSet(record: ReplicaSet): Revision {
  const number = Number(record.metadata.annotations?.[annotations.revision])
  return { record, number, template: record.spec?.template, isServing: Boolean(record.status?.readyReplicas) }
}

function revisionOfRecord(record: ControllerRevision): Revision {
  const { spec } = (record.data ?? {}) as { readonly spec?: { readonly template?: PodTemplateSpec } }
  return { record, number: Number(record.revision), template: spec?.template, isServing: false }
}

/** Returns the latest rollout that changed the pod template. */
export function rolloutOf({ subject, object: workload }: Member, revisions: readonly Revision[]): Change | undefined {
  if (!hasRollouts(subject)) return undefined
  const [current, ...earlier] = revisions
    .filter(({ record, number }) => number > 0 && record.metadata.ownerReferences?.some(({ uid }) => uid === workload.metadata.uid))
    .sort((a, b) => b.number - a.number)
  if (!current) return undefined
  const different = earlier.filter((each) => between(each, current).length > 0)
  const [previous] = different
  if (!previous) return undefined
  const base = different.find(({ isServing }) => isServing) ?? previous
  // The revisions after the first one with this template are restarts.
  const first = earlier.findLast(({ number }) => number > previous.number) ?? current
  const [editor] = editorsOf(workload)
  // A rollback uses an old record again, so take its time from the workload.
  const time = createdAt(first) < createdAt(previous) ? editor?.time : createdAt(first)
  return {
    subject,
    verb: 'changed',
    atMs: time ? Date.parse(time) : undefined,
    manager: first === current ? editor?.manager : undefined,
    revision: `revision ${first.number}`,
    differences: between(base, first),
    rollback: [`${kubectlOn('rollout undo', subject)} ${sh`--to-revision=${String(base.number)}`}`],
  }
}

const createdAt = ({ record }: Revision): string => record.metadata.creationTimestamp ?? ''

function between(before: Revision, after: Revision): readonly Difference[] {
  return differences(comparable(before.template), comparable(after.template), ['spec', 'template'])
}

/** The spec comes first, because it explains more failures than the metadata. */
function comparable({ metadata, spec }: PodTemplateSpec = {}): unknown {
  const { [podTemplateHashLabel]: _hash, ...labels } = metadata?.labels ?? {}
  const { 'kubectl.kubernetes.io/restartedAt': _time, ...notes } = metadata?.annotations ?? {}
  return { spec, metadata: { labels, annotations: notes } }
}
