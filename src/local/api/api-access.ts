/** Connects commands to the API of a local cluster. */
import { ignoreNotFound } from '../../api/status.js'
import type { Node } from '../../api/types/core-v1.js'
import { silentLogger } from '../../base/logger.js'
import { realRandom } from '../../base/random.js'
import type { Client } from '../../client/client.js'
import { connectKubeconfig } from '../../client/kubeconfig/connect.js'
import { resources } from '../../client/resources.js'
import type { LocalContext } from '../context.js'
import type { ClusterPaths } from '../home/paths.js'

/** Connects with the user's own kubeconfig, which a cluster of any runtime has. */
export function connectAsAdmin(context: LocalContext, paths: ClusterPaths): Client {
  return connectWith(context, paths.kubeconfig)
}

export function connectWith({ clock }: LocalContext, file: string): Client {
  const deps = { clock, random: realRandom(), logger: silentLogger, resolvePath: (path: string) => path }
  return connectKubeconfig(file, deps, { userAgent: 'quorate' })
}

/** Closes the client. */
export async function deleteNodeObject(client: Client, node: string): Promise<void> {
  try {
    await ignoreNotFound(client.resource<Node>(resources.nodes).delete('', node))
  } finally {
    await client.close()
  }
}
