/** Migrates a compact cluster of 0.4.0 to 0.6.0, whose nodes share one token for each add-on. That token is in a Secret, and never expires. */
import { hasReason, ignoreNotFound } from '../../api/status.js'
import type { Secret } from '../../api/types/core-v1.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { type HostedAddon, hostedAddons } from '../../components/kubelet/addon-tokens.js'
import { ensureObjects } from '../objects/ensure.js'
import { hostedAddonObjects } from './objects.js'

const namespace = 'kube-system'

const secretOf = (addon: HostedAddon): string => `${addon}-token`

/** Returns undefined if the cluster has no shared token for the add-on. */
export async function sharedToken(client: Client, addon: HostedAddon): Promise<string | undefined> {
  try {
    const { data } = await client.resource<Secret>(resources.secrets).get(namespace, secretOf(addon))
    return data?.token && Buffer.from(data.token, 'base64').toString()
  } catch (error) {
    if (hasReason(error, 'NotFound') || hasReason(error, 'Forbidden')) return undefined
    throw error
  }
}

/** Lets nodes request their own tokens, and revokes the shared ones if `renewOnAllNodes` confirms that no node needs them. */
export async function replaceSharedTokens(admin: Client, renewOnAllNodes: () => Promise<boolean>): Promise<void> {
  const shared: HostedAddon[] = []
  for (const addon of hostedAddons) if (await isSharedByQuorate(admin, addon)) shared.push(addon)
  if (shared.length === 0) return
  await ensureObjects(admin, shared.flatMap(hostedAddonObjects))
  if (!(await renewOnAllNodes())) return
  for (const addon of shared) {
    await ignoreNotFound(admin.resource(resources.secrets).delete(namespace, secretOf(addon)))
    // The Role goes last, so that an interrupted migration is repeated.
    for (const resource of [resources.roleBindings, resources.roles])
      await ignoreNotFound(admin.resource(resource).delete(namespace, readerRoleOf(addon)))
  }
}

const readerRoleOf = (addon: HostedAddon): string => `quorate:compact-nodes:${secretOf(addon)}`

/** The Role distinguishes Quorate's Secret from a user's of the same name. */
async function isSharedByQuorate(admin: Client, addon: HostedAddon): Promise<boolean> {
  return (await ignoreNotFound(admin.resource(resources.roles).get(namespace, readerRoleOf(addon)))) !== undefined
}
