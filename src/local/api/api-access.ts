/** The cluster's API as the commands see it: through the load balancer, as the super-admin that needs no binding to exist. */
import { join } from 'node:path'
import { silentLogger } from '../../base/logger.js'
import { realRandom } from '../../base/random.js'
import type { Client } from '../../client/client.js'
import { connectKubeconfig } from '../../client/kubeconfig/connect.js'
import type { LocalCluster, LocalContext } from '../context.js'
import type { ClusterPaths } from '../home/paths.js'

export function connectAsSuperAdmin(context: LocalContext, { state, paths }: LocalCluster): Client {
  const [first] = state.controlPlanes
  return connect(context, join(paths.node(first?.name ?? ''), 'etc/kubernetes/super-admin.conf'))
}

/** Connects with the user's own kubeconfig, which a cluster of any runtime has. */
export function connectAsAdmin(context: LocalContext, paths: ClusterPaths): Client {
  return connect(context, paths.kubeconfig)
}

function connect({ clock }: LocalContext, file: string): Client {
  const deps = { clock, random: realRandom(), logger: silentLogger, resolvePath: (path: string) => path }
  return connectKubeconfig(file, deps, { userAgent: 'quorate' })
}
