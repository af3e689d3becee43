import type { Client } from '../client/client.js'
import { DrillRecord } from './record.js'
import type { Place } from './session.js'
import { connectAsSuperAdmin } from '../local/api/api-access.js'
import { type LocalContext, openCluster } from '../local/context.js'
import { connectToLab, refreshKubeconfig } from '../local/providers/hosts/kubeconfig.js'
import { type Lab, openLab } from '../local/providers/hosts/lab.js'
import { usesHosts } from '../local/operations.js'
import { clusterPaths } from '../local/home/paths.js'
import { machinesOf } from '../cli/drill/machines.js'

/** Connects to a local cluster for drills. The caller closes the client. */
export function openPlace(context: LocalContext, name: string): Place {
  const machines = machinesOf(context, name)
  const connection = usesHosts(context, name)
    ? labConnection(openLab(context, name))
    : { client: connectAsSuperAdmin(context, openCluster(context, name)) }
  return { ...connection, clock: context.clock, machines, record: recordOf(context, name) }
}

/** Returns the drill state of a cluster, which is empty if the cluster does not exist. */
export function recordOf(context: LocalContext, name: string): DrillRecord {
  return new DrillRecord(clusterPaths(context.home, name).dir)
}

/** Connects on first use, because a lab has no kubeconfig before `init`, and each `init` creates a new CA. */
function labConnection(lab: Lab): Pick<Place, 'client' | 'reloadCredentials'> {
  let current: Client | undefined
  const connected = () => (current ??= connectToLab(lab))
  const close = async () => {
    await current?.close()
    current = undefined
  }
  return {
    client: {
      resource: (...args: Parameters<Client['resource']>) => connected().resource(...args),
      raw: async (request) => connected().raw(request),
      withUserAgent: (userAgent) => connected().withUserAgent(userAgent),
      close,
    },
    async reloadCredentials() {
      await refreshKubeconfig(lab)
      await close()
    },
  }
}
