/** Finds the other control plane nodes, which have the same CAs and ServiceAccount key as this one. */
import { networkInterfaces } from 'node:os'
import { joinHostPort } from '../../../base/host-port.js'
import { scaled } from '../../../base/timeout-scale.js'
import type { Client } from '../../../client/client.js'
import { resources } from '../../../client/resources.js'
import { kubeconfigPath } from '../../kubeconfigs/kubeconfigs.js'
import { clusterClient } from '../../machine/cluster-client.js'
import { apiServerFlags } from '../../machine/installed.js'
import type { NodeFiles } from '../../machine/node-files.js'

const responseTimeoutMs = 3_000

/**
 * Returns the addresses of the other API servers that respond with a certificate of this host's CA. The cluster's objects are no proof,
 * because they outlast a node that was just reset. It never rejects.
 */
export async function otherApiServers(files: NodeFiles): Promise<string[]> {
  const own = [
    ...apiServerFlags(files, 'advertise-address'),
    ...Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address)),
  ]
  const slice = await query(files, undefined, (client, signal) =>
    client.resource(resources.endpointSlices).get('default', 'kubernetes', { signal }),
  )
  const others = (slice?.endpoints ?? []).flatMap(({ addresses }) => addresses).filter((address) => !own.includes(address))
  const probe = async (address: string): Promise<string[]> => {
    const server = `https://${joinHostPort(address, slice?.ports?.[0]?.port ?? 443)}`
    const response = await query(files, server, (client, signal) => client.raw({ method: 'GET', path: '/version', signal }))
    return response?.status === 200 ? [address] : []
  }
  return (await Promise.all(others.map(probe))).flat()
}

/** Returns undefined if the request fails. */
async function query<T>(
  files: NodeFiles,
  server: string | undefined,
  send: (client: Client, signal: AbortSignal) => Promise<T>,
): Promise<T | undefined> {
  let client: Client | undefined
  try {
    client = clusterClient(files, [kubeconfigPath('admin')], server ? { server } : {})
    return await send(client, AbortSignal.timeout(scaled(responseTimeoutMs)))
  } catch {
    return undefined
  } finally {
    await client?.close()
  }
}
