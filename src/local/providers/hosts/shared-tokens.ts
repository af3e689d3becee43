/** Moves a compact lab of 0.4.0 to 0.6.0 to tokens that are bound to its Nodes. A lab whose node image is that old keeps its tokens. */
import { replaceSharedTokens } from '../../../adm/compact/shared-tokens.js'
import { QuorateError } from '../../../base/errors.js'
import { retry } from '../../../base/poll.js'
import { scaled } from '../../../base/timeout-scale.js'
import { renewAddonTokens } from './compact-node.js'
import type { Host } from './driver.js'
import { connectToLab } from './kubeconfig.js'
import type { Lab } from './lab.js'

const timeoutMs = 5_000
const retryMs = 100

export async function migrateSharedTokens(lab: Lab): Promise<void> {
  if (!lab.state.settings?.compact) return
  const client = connectToLab(lab)
  try {
    await replaceSharedTokens(client, async () => {
      const results = await Promise.allSettled(lab.hosts('control-plane', 'worker').map((host) => renewOn(lab, host)))
      return results.every(({ status }) => status === 'fulfilled')
    })
  } finally {
    await client.close()
  }
}

/** Retries, because an API server may not have seen the new Role yet. */
function renewOn({ context: { clock } }: Lab, host: Host): Promise<void> {
  const isOldKubelet = (error: unknown) => error instanceof QuorateError && error.code === 'BadRequest'
  return retry(
    { clock, timeoutMs, intervalMs: retryMs },
    () => renewAddonTokens(host, scaled(timeoutMs)),
    (error) => !isOldKubelet(error),
  )
}
