/** Reads the backend that a cluster's pod network uses. The DaemonSet is the only record of it, because administrators edit it by hand. */
import { hasReason } from '../../api/status.js'
import type { DaemonSet } from '../../api/types/apps-v1.js'
import { QuorateError } from '../../base/errors.js'
import type { Client } from '../../client/client.js'
import { resources } from '../../client/resources.js'
import { backendArgument, networkName } from '../../network/manifests.js'
import { type Backend, backends, isBackend } from '../../network/routes/plan.js'

/** Returns undefined if the built-in pod network is not installed. Throws BadConfig if the DaemonSet names an unknown backend. */
export async function installedBackend(client: Client): Promise<Backend | undefined> {
  let daemonSet: DaemonSet
  try {
    daemonSet = await client.resource<DaemonSet>(resources.daemonSets).get('kube-system', networkName)
  } catch (error) {
    if (hasReason(error, 'NotFound')) return undefined
    throw error
  }
  const backend = backendArgument(daemonSet)
  if (isBackend(backend)) return backend
  throw new QuorateError('BadConfig', `cannot keep the backend of DaemonSet kube-system/${networkName}: unknown backend "${backend}"`, {
    remedy: `Run "kubectl edit -n kube-system daemonset/${networkName}", set --backend to one of ${backends.join(', ')}, and try again.`,
  })
}
