/** Finds or creates the ControllerRevision of a DaemonSet's current template, and makes it the latest revision. */
import type { ControllerRevision, DaemonSet } from '../../api/types/apps-v1.js'
import { resources } from '../../client/resources.js'
import type { View } from '../controller.js'
import { createRevision, isOfTemplate, makeRevision, nextRevision, renumber, revisionLabel } from '../history/history.js'
import { daemonSetKind } from './daemon-pods.js'

export async function ensureCurrentRevision(
  view: View,
  set: DaemonSet,
  sorted: readonly ControllerRevision[],
): Promise<ControllerRevision> {
  const template = set.spec?.template ?? {}
  const found = sorted.filter((each) => isOfTemplate(each, template)).at(-1)
  if (found) return found === sorted.at(-1) ? found : renumber(view, found, nextRevision(sorted))
  const collisionCount = set.status?.collisionCount ?? 0
  const wanted = makeRevision({
    owner: set,
    kind: daemonSetKind,
    template,
    collisionCount,
    revision: nextRevision(sorted),
    hashLabel: revisionLabel,
  })
  const made = await createRevision(view, wanted)
  if ('revision' in made) return made.revision
  // Store the collision count first, so that the next sync computes the same hash even on another leader.
  const status = { ...emptyStatus, ...set.status, collisionCount: collisionCount + 1 }
  await view.client.resource<DaemonSet>(resources.daemonSets).updateStatus({ ...set, status })
  throw new Error(`the ControllerRevision name ${wanted.metadata.name} is already in use; retrying with a new hash`)
}

const emptyStatus = { currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0 }
