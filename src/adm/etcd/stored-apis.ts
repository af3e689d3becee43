/** Finds a cluster's API servers in its etcd data, which is the only source on a dedicated etcd host or a rebuilt one. */
import { isIP } from 'node:net'
import { decodeProtobuf } from '../../api/codec/protobuf.js'
import type { ConfigMap } from '../../api/types/core-v1.js'
import { parseServer } from '../../apiserver/bootstrap/server-endpoints.js'
import { joinHostPort } from '../../base/host-port.js'
import { currentCluster, parseKubeconfig } from '../../client/kubeconfig/config.js'
import { BoltFile } from '../../storage/etcd/snapshot/bolt-file.js'
import { versionsOfKeys } from '../../storage/etcd/snapshot/stored-keys.js'
import { defaultBindPort } from '../config/defaults.js'

export interface StoredApis {
  /** The URLs of the API servers that have renewed their leases since the last compaction. */
  readonly servers: readonly string[]
  /** The control plane endpoint. It and the CA are unknown if ConfigMaps are encrypted at rest. */
  readonly endpoint?: string | undefined
  readonly caPem?: string | undefined
}

export const leasePrefix = '/registry/masterleases/'
const clusterInfoKey = '/registry/configmaps/kube-public/cluster-info'

/** Reads a snapshot, or a member's database (snap/db). It never throws, and returns what the readable part has. */
export function readStoredApis(path: string): StoredApis {
  const leases = new Set<string>()
  let clusterInfo: Uint8Array | undefined
  let file: BoltFile | undefined
  try {
    file = new BoltFile(path)
    for (const { key, value } of versionsOfKeys(file, [leasePrefix, clusterInfoKey])) {
      if (key.startsWith(leasePrefix)) leases.add(key.slice(leasePrefix.length))
      if (key === clusterInfoKey) clusterInfo = value
    }
  } catch {
    // Damaged data is a common reason for a restore.
  } finally {
    file?.close()
  }
  return { servers: [...leases].flatMap((name) => leaseUrl(name) ?? []), ...(clusterInfo && clusterIn(clusterInfo)) }
}

/** Returns the URL of the API server that holds the lease of this name. The leases of Kubernetes' own API server have no port. */
export function leaseUrl(name: string): string | undefined {
  const server = isIP(name) ? { ip: name, port: defaultBindPort } : parseServer(name)
  return server && `https://${joinHostPort(server.ip, server.port)}`
}

function clusterIn(stored: Uint8Array): Omit<StoredApis, 'servers'> {
  try {
    const text = Buffer.from(stored).toString()
    const { data } = (text.startsWith('{') ? JSON.parse(text) : decodeProtobuf(stored)) as ConfigMap
    const cluster = currentCluster(parseKubeconfig(data?.kubeconfig ?? '', 'kube-public/cluster-info'))?.value
    return { endpoint: cluster?.server, caPem: cluster?.['certificate-authority-data'] }
  } catch {
    return {}
  }
}
