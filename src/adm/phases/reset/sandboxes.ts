/** Removes every pod sandbox from a container runtime, because all pods on a node belong to the kubelet. */
import type { Clock } from '../../../base/clock.js'
import { socketPath } from '../../machine/cri-socket.js'
import { CriClient } from '../../../kubelet/runtimes/cri/api/client.js'

/** Returns the number of removed sandboxes. Throws if the runtime does not respond. */
export async function removeSandboxes(criSocket: string, clock: Clock): Promise<number> {
  const client = new CriClient({ clock, runtimeSocket: socketPath(criSocket) })
  try {
    const sandboxes = await client.listPodSandboxes()
    // Sandboxes are removed one at a time, because CNI plugins handle concurrent calls poorly.
    for (const { id } of sandboxes) {
      await client.stopPodSandbox(id)
      await client.removePodSandbox(id)
    }
    return sandboxes.length
  } finally {
    client.close()
  }
}
