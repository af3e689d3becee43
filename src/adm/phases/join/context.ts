/** What every phase of `join` works with. */
import type { Clock } from '../../../base/clock.js'
import type { Client } from '../../../client/client.js'
import type { EtcdVersion } from '../../../manifests/etcd.js'
import type { ClusterConfiguration, JoinConfiguration } from '../../config/types.js'
import type { FoundCluster } from '../../discovery/discovery.js'
import type { EndpointConfiguration } from '../../endpoint/configuration.js'
import type { NodeFiles } from '../../machine/node-files.js'
import type { PatchSet } from '../../patches/patches.js'
import type { KeyStock } from '../../../pki/key-stock.js'
import type { KubeletService } from '../../service/kubelet-service.js'
import type { PhaseContext } from '../phase.js'

export interface JoinContext extends PhaseContext {
  readonly join: JoinConfiguration
  readonly files: NodeFiles
  readonly clock: Clock
  readonly hostname: string
  readonly service: KubeletService
  readonly ignoredErrors: readonly string[]
  /** Looks for the cluster once. */
  cluster(): Promise<FoundCluster>
  /** What the cluster was made with; read once. */
  configuration(): Promise<ClusterConfiguration>
  /** How it is reached without somebody else's load balancer; read once. */
  endpoint(): Promise<EndpointConfiguration>
  /** With the token that this machine joins with. */
  client(): Promise<Client>
  /** As an administrator: once this machine has an admin.conf of its own. */
  admin(): Promise<Client>
  etcdVersion(): EtcdVersion
  /** Asks for the kubelet's certificate in its place, and writes the kubeconfig by which it reaches `server`. */
  requestCertificate(server: string): Promise<void>
  /** What a control plane's certificates have their keys from. */
  keys(): Promise<KeyStock>
  /** --patches; undefined: none. */
  readonly patches?: PatchSet
}
