/**
 * Stores the templates of a StatefulSet or DaemonSet as ControllerRevisions. They identify each pod's template and enable `kubectl rollout
 * undo`. A revision's data is the patch that restores its template.
 */
import type { GroupVersionKind, GroupVersionResource, KubeObject } from '../../api/object.js'
import type { Selector } from '../../api/selectors/label.js'
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { ControllerRevision } from '../../api/types/apps-v1.js'
import type { PodTemplateSpec } from '../../api/types/core-v1.js'
import { resources } from '../../client/resources.js'
import { claimObjects, liveOwner } from '../common/claim.js'
import { controllerReference, orphansOf, ownerIndex } from '../../api/owner.js'
import { hashOf } from '../common/pod-template.js'
import { sameJson } from '../../api/same-json.js'
import { sortedMembers } from '../../api/sorted-members.js'
import type { View } from '../controller.js'

/** The pod label that identifies its revision. A StatefulSet uses the revision's name, and a DaemonSet uses its hash. */
export const revisionLabel = 'controller-revision-hash'

export interface HistoryOwner {
  readonly object: KubeObject
  readonly kind: GroupVersionKind
  readonly resource: GroupVersionResource
  readonly selector: Selector
}

/** The owner's revisions, oldest first, after adopting matching orphans. */
export async function ownRevisions(view: View, owner: HistoryOwner): Promise<ControllerRevision[]> {
  const { object, kind, resource, selector } = owner
  const lister = view.lister<ControllerRevision>(resources.controllerRevisions)
  const mine = await claimObjects(view.client, {
    owner: object,
    ownerKind: kind,
    resource: resources.controllerRevisions,
    candidates: [...lister.by(ownerIndex, object.metadata.uid ?? ''), ...lister.by(ownerIndex, orphansOf(object.metadata.namespace ?? ''))],
    matches: (revision) => selector.matches(revision.metadata.labels ?? {}),
    mayAdopt: liveOwner(view.client, resource, object),
  })
  return mine.sort(byRevision)
}

/** Sorts by revision number, then by age, then by name. */
export function byRevision(a: ControllerRevision, b: ControllerRevision): number {
  if (a.revision !== b.revision) return a.revision - b.revision
  const key = (each: ControllerRevision) => `${each.metadata.creationTimestamp ?? ''} ${each.metadata.name ?? ''}`
  return key(a) < key(b) ? -1 : 1
}

export function nextRevision(sorted: readonly ControllerRevision[]): number {
  return (sorted.at(-1)?.revision ?? 0) + 1
}

/**
 * Returns a strategic merge patch that replaces the whole template. The keys are in Go's order, because `kubectl rollout undo` identifies
 * the current revision by comparing bytes.
 */
export function templatePatch(template: PodTemplateSpec): unknown {
  return sortedMembers({ spec: { template: { ...template, $patch: 'replace' } } })
}

/** The template that a revision's data restores. */
export function templateOf(revision: ControllerRevision): PodTemplateSpec {
  const data = revision.data as { spec?: { template?: PodTemplateSpec & { $patch?: string } } } | undefined
  const { $patch: _directive, ...template } = data?.spec?.template ?? {}
  return template
}

export function isOfTemplate(revision: ControllerRevision, template: PodTemplateSpec): boolean {
  return sameJson(templateOf(revision), template)
}

export interface NewRevision {
  readonly owner: KubeObject & { metadata: KubeObject['metadata'] }
  readonly kind: GroupVersionKind
  readonly template: PodTemplateSpec
  readonly revision: number
  /** The key of the label that holds the hash. */
  readonly hashLabel: string
  readonly collisionCount: number
}

export function makeRevision({ owner, kind, template, revision, hashLabel, collisionCount }: NewRevision): ControllerRevision {
  const hash = hashOf(template, collisionCount)
  return {
    apiVersion: 'apps/v1',
    kind: 'ControllerRevision',
    metadata: {
      // The name must leave room for the hash in the 253 characters of a name.
      name: `${(owner.metadata.name ?? '').slice(0, 223)}-${hash}`,
      namespace: owner.metadata.namespace,
      labels: { ...template.metadata?.labels, [hashLabel]: hash },
      ...(owner.metadata.annotations ? { annotations: { ...owner.metadata.annotations } } : {}),
      ownerReferences: [controllerReference(owner, kind)],
    },
    data: templatePatch(template),
    revision,
  }
}

/**
 * Creates the revision. Returns `collision` if another template's revision has the same name. The caller must then retry with a higher
 * collision count.
 */
export async function createRevision(
  view: View,
  wanted: ControllerRevision,
): Promise<{ readonly revision: ControllerRevision } | { readonly collision: true }> {
  const revisions = view.client.resource<ControllerRevision>(resources.controllerRevisions)
  try {
    return { revision: await revisions.create(wanted) }
  } catch (error) {
    if (!hasReason(error, 'AlreadyExists')) throw error
    // This is either the same revision, missing from a stale cache, or a hash collision.
    const existing = await revisions.get(wanted.metadata.namespace ?? '', wanted.metadata.name ?? '')
    return sameJson(templateOf(existing), templateOf(wanted)) ? { revision: existing } : { collision: true }
  }
}

/** Gives an existing revision a new number, which makes it the latest after a rollback. */
export async function renumber(view: View, old: ControllerRevision, revision: number): Promise<ControllerRevision> {
  if (old.revision === revision) return old
  return view.client.resource<ControllerRevision>(resources.controllerRevisions).update({ ...old, revision })
}

/** Returns the oldest unused revisions that exceed the limit. */
export function revisionsToPrune(
  sorted: readonly ControllerRevision[],
  isLive: (name: string) => boolean,
  limit = 10,
): ControllerRevision[] {
  const unused = sorted.filter((each) => !isLive(each.metadata.name ?? ''))
  return unused.slice(0, Math.max(0, unused.length - Math.max(0, limit)))
}

export async function deleteRevisions(view: View, revisions: readonly ControllerRevision[]): Promise<void> {
  for (const { metadata } of revisions) {
    await ignoreNotFound(
      view.client
        .resource(resources.controllerRevisions)
        .delete(metadata.namespace ?? '', metadata.name ?? '', { preconditions: { uid: metadata.uid } }),
    )
  }
}
