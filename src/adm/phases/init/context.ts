/** What every phase of `init` works with. */
import { CertificateDirectory } from '../../certs/directory.js'
import type { CertificateOwner } from '../../certs/specs.js'
import type { NetworkConfiguration } from '../../config/network.js'
import type { ClusterConfiguration, InitConfiguration } from '../../config/types.js'
import type { EndpointConfiguration } from '../../endpoint/configuration.js'
import type { NodeFiles } from '../../machine/node-files.js'
import type { ManifestOwner } from '../../manifests/manifests.js'
import type { PatchSet, PatchTarget } from '../../patches/patches.js'
import type { PhaseContext } from '../phase.js'
import type { KubeconfigOwner } from '../../kubeconfigs/kubeconfigs.js'
import type { Clock } from '../../../base/clock.js'
import type { KeyStock } from '../../../pki/key-stock.js'
import type { KubeletService } from '../../service/kubelet-service.js'
import type { Client } from '../../../client/client.js'
import type { EtcdVersion } from '../../../manifests/etcd.js'

export interface InitContext extends PhaseContext {
  readonly init: InitConfiguration
  readonly cluster: ClusterConfiguration
  /** Documents of the configuration file beside kubeadm's own. */
  readonly kubelet?: Readonly<Record<string, unknown>>
  readonly kubeProxy?: Readonly<Record<string, unknown>>
  /** undefined: the cluster has neither a virtual address nor load balancers of its own. */
  readonly endpoint?: EndpointConfiguration
  /** The choices for the built-in pod network. Only `init` has them. */
  readonly network?: NetworkConfiguration
  readonly files: NodeFiles
  readonly nowMs: number
  readonly clock: Clock
  /** Of the machine; the node may be called otherwise. */
  readonly hostname: string
  readonly service: KubeletService
  /** The etcd of this machine; throws QuorateError when there is none. */
  etcdVersion(): EtcdVersion
  /** As an administrator of the cluster. */
  client(): Promise<Client>
  /** --ignore-preflight-errors */
  readonly ignoredErrors: readonly string[]
  /** The paths of the phases that the user skips. */
  readonly skippedPhases?: readonly string[]
  /** --upload-certs */
  readonly uploadCerts: boolean
  /** Set by upload-certs: what they are sealed with. */
  certificateKey?: string | undefined
  /** Set by bootstrap-token: what machines join with. */
  joinToken?: string | undefined
  /** Where new certificates have their keys from; undefined: each is made when it is needed. */
  readonly keys?: KeyStock
  /** --patches; undefined: none. */
  readonly patches?: PatchSet
  /** --skip-token-print, --skip-certificate-key-print */
  readonly withheld?: { readonly token: boolean; readonly certificateKey: boolean }
}

export function ownerOf({ cluster, init, nowMs, endpoint }: InitContext): CertificateOwner & KubeconfigOwner & ManifestOwner {
  const { nodeRegistration, localAPIEndpoint, timeouts } = init
  const nodeLoadBalancer = endpoint?.nodeLoadBalancer === true
  return {
    cluster,
    nodeName: nodeRegistration.name,
    endpoint: localAPIEndpoint,
    nowMs,
    nodeLoadBalancer,
    startTimeout: timeouts.controlPlaneComponentHealthCheck,
  }
}

/** A static pod, a configuration or an object as --patches want it. */
export function patched<T extends object>({ patches }: InitContext, target: PatchTarget, object: T): T {
  return patches?.apply(target, object) ?? object
}

export function certificatesOf({ files, cluster, nowMs, keys }: InitContext): CertificateDirectory {
  return new CertificateDirectory(files, cluster, nowMs, keys)
}
