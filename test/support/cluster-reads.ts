/** Reads a test cluster from the test's own process. A test that polls uses these, because each command costs a new process. */
import { localContext } from '../../src/cli/local/context.js'
import type { Client } from '../../src/client/client.js'
import type { LocalCluster } from '../../src/local/cluster.js'
import { openCluster } from '../../src/local/clusters.js'
import type { ClusterStatus } from '../../src/local/status/status.js'
import type { TestCluster } from './cluster.js'

function open({ home, name }: TestCluster): LocalCluster {
  return openCluster({ ...localContext(), home }, name)
}

/** Returns the status that `quorate status` would print. */
export function readStatus(cluster: TestCluster): Promise<ClusterStatus> {
  return open(cluster).status()
}

/** Calls `read` with an administrator's client. Like kubectl, each call opens a new connection through the load balancer. */
export async function readApi<T>(cluster: TestCluster, read: (client: Client) => Promise<T>): Promise<T> {
  const { client } = open(cluster).connect()
  try {
    return await read(client)
  } finally {
    await client.close()
  }
}
