/** The parts of `join` that apply only to a cluster of compact nodes. */
import { hasReason } from '../../../api/status.js'
import { hostedAddons } from '../../../components/kubelet/addon-tokens.js'
import { writeHostedAddon } from '../../compact/addons.js'
import { isCompactNode } from '../../compact/node.js'
import { hasCompactNodes } from '../../config/feature-gates.js'
import { clusterClient } from '../../machine/cluster-client.js'
import { kubeletKubeconfigPath } from '../../service/kubelet-service.js'
import type { Phase } from '../phase.js'
import type { JoinContext } from './context.js'

/** A worker can also join a cluster whose configuration it cannot read. */
export async function joinsCompactCluster(context: JoinContext): Promise<boolean> {
  try {
    return hasCompactNodes(await context.configuration())
  } catch (error) {
    if (hasReason(error, 'NotFound') || hasReason(error, 'Forbidden')) return false
    throw error
  }
}

export const compactAddonsPhase: Phase<JoinContext> = {
  name: 'compact-addons',
  description: 'Generate the static Pod manifests of kube-proxy and the pod network on a compact node',
  when: ({ files }) => isCompactNode(files),
  would: () => 'write the credentials and the static Pod manifests of kube-proxy and the pod network',
  async run({ files, clock, join, print, configuration }) {
    const { proxy } = await configuration()
    const timeout = join.timeouts.kubernetesAPICall
    const client = clusterClient(files, [kubeletKubeconfigPath], { timeout })
    try {
      for (const name of hostedAddons)
        try {
          await writeHostedAddon(name, { client, files, clock, nodeName: join.nodeRegistration.name, timeout })
          print(`[compact-addons] Created static Pod manifest for "${name}"`)
        } catch (error) {
          // The permission is installed with the addon.
          const mayBeAbsent = name !== 'kube-proxy' || proxy.disabled === true
          if (!mayBeAbsent || !hasReason(error, 'Forbidden')) throw error
          print(`[compact-addons] Skipping ${name}, which the cluster does not offer to its nodes`)
        }
    } finally {
      await client.close()
    }
  },
}
