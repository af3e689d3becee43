import type { ContextAccess } from '../client/kubeconfig/read-kubeconfig.js'
import type { LocalContext } from '../local/context.js'
import { accessOf, localClusterOf } from './doctor/target.js'

/** Returns the local cluster that a context reaches, with its administrator's access. Another cluster's context can have the same name. */
export async function ownClusterOf(
  context: LocalContext,
  access: ContextAccess,
): Promise<{ readonly name: string; readonly access: ContextAccess } | undefined> {
  const name = localClusterOf(context, access)
  if (name === undefined) return undefined
  const own = await accessOf(context, { cluster: name })
  return own.server === access.server && own.ca === access.ca ? { name, access: own } : undefined
}
