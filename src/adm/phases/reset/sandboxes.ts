/** Removes every pod sandbox from a container runtime, because all pods on a node belong to the kubelet. */
import type { Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import { socketPath } from '../../machine/cri-socket.js'
import { CriClient } from '../../../kubelet/runtimes/cri/api/client.js'
import { retryStop } from '../../service/components.js'

/** Returns the number of removed sandboxes. Throws if the runtime does not respond, or after it has tried all and some remain. */
export async function removeSandboxes(criSocket: string, clock: Clock): Promise<number> {
  const client = new CriClient({ clock, runtimeSocket: socketPath(criSocket) })
  try {
    const sandboxes = await client.listPodSandboxes()
    const failures: string[] = []
    // Sandboxes are removed one at a time, because CNI plugins handle concurrent calls poorly.
    for (const { id } of sandboxes) {
      const remove = () => client.stopPodSandbox(id).then(() => client.removePodSandbox(id))
      await retryStop(clock, remove).catch((error: unknown) => failures.push(messageOf(error)))
    }
    if (failures.length > 0) throw new Error(`${failures.length} of ${sandboxes.length} remain: ${failures[0]}`)
    return sandboxes.length
  } finally {
    client.close()
  }
}
