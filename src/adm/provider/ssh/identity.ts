/** Tells clusters apart. Names cannot, because kubeadm gives every cluster the same ones, and neither can addresses, which are reused. */
import { caCertHash, certificatesOfBundle } from '../../tokens/join-command.js'
import type { HostsFile } from './hosts-file.js'

export interface ClusterIdentity {
  /** The URL of the API. It distinguishes clusters that were given the same custom CA. */
  readonly server: string | undefined
  /** The hashes of the CAs' public keys. A cluster has two while it rotates its CA. */
  readonly caHashes: readonly string[]
}

/** Returns no hashes for a bundle that cannot be read, so that it matches no cluster. */
export function identityOf(server: string | undefined, caPem: string | undefined): ClusterIdentity {
  try {
    return { server, caHashes: certificatesOfBundle(caPem ?? '').map(caCertHash) }
  } catch {
    return { server, caHashes: [] }
  }
}

export function sharesCa(one: ClusterIdentity, other: ClusterIdentity): boolean {
  return one.caHashes.some((hash) => other.caHashes.includes(hash))
}

/** Returns whether the URL names a control plane host of the file, or the endpoint in its configuration. */
export function isServerOf({ controlPlanes, config }: HostsFile, server: string | undefined): boolean {
  if (server === undefined || !URL.canParse(server)) return false
  const { hostname, host } = new URL(server)
  // A virtual IP or the address of a load balancer is a value in the configuration.
  const known = [...controlPlanes.map(({ address }) => address), ...config.toLowerCase().split(/[\s"',{}/]+/)]
  return [host, `${hostname}:443`, hostname.replace(/[[\]]/g, '')].some((each) => known.includes(each))
}
