/** Counts the users of cluster-scoped objects that several tasks of an exam can need. Each user's namespace has a label. */
import { ignoreNotFound } from '../api/status.js'
import { resources } from '../client/resources.js'
import type { DrillContext } from './drill.js'

/** Marks the shared objects that a drill created. Drills leave all others alone. */
export const ownLabel = 'quorate.dev/drill'

async function setLabel({ client, namespace }: DrillContext, userLabel: string, value: string | null): Promise<void> {
  const body = { metadata: { labels: { [userLabel]: value } } }
  await ignoreNotFound(client.resource(resources.namespaces).patch('', namespace, { type: 'merge', body }))
}

export function startUsing(context: DrillContext, userLabel: string): Promise<void> {
  return setLabel(context, userLabel, 'true')
}

/** Returns whether no other drill uses the objects. */
export async function stopUsing(context: DrillContext, userLabel: string): Promise<boolean> {
  await setLabel(context, userLabel, null)
  return (await context.client.resource(resources.namespaces).list({ labelSelector: userLabel })).items.length === 0
}
