/** The context that all phases of `join` share. */
import type { Clock } from '../../../base/clock.js'
import type { Client } from '../../../client/client.js'
import type { EtcdVersion } from '../../../manifests/etcd.js'
import type { ClusterConfiguration, JoinConfiguration } from '../../config/types.js'
import type { FoundCluster } from '../../discovery/discovery.js'
import type { EndpointConfiguration } from '../../endpoint/configuration.js'
import type { NodeFiles } from '../../machine/node-files.js'
import type { PatchSet } from '../../patches/patches.js'
import type { KeyPool } from '../../../pki/key-pool.js'
import type { KubeletService } from '../../service/kubelet-service.js'
import type { Launcher } from '../../service/machine-service.js'
import type { PhaseContext } from '../phase.js'

export interface JoinContext extends PhaseContext {
  readonly join: JoinConfiguration
  readonly files: NodeFiles
  readonly clock: Clock
  readonly hostname: string
  readonly service: KubeletService
  readonly launcher: Launcher
  readonly ignoredErrors: readonly string[]
  /** Discovers the cluster. The result is cached. */
  cluster(): Promise<FoundCluster>
  /** Reads the cluster's ClusterConfiguration. The result is cached. */
  configuration(): Promise<ClusterConfiguration>
  /** Reads the cluster's EndpointConfiguration. The result is cached. */
  endpoint(): Promise<EndpointConfiguration>
  /** Returns a client that authenticates with the bootstrap token. */
  client(): Promise<Client>
  /** Returns a client with administrator credentials. It works only after admin.conf has been written. */
  admin(): Promise<Client>
  etcdVersion(): EtcdVersion
  /** Requests a certificate on behalf of the kubelet, and writes its kubeconfig for `server`. */
  requestCertificate(server: string): Promise<void>
  /** Returns the source of the keys for a control plane node's certificates. */
  keys(): Promise<KeyPool>
  /** The patches from --patches, if any. */
  readonly patches?: PatchSet
}
