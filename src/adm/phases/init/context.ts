/** The context that all phases of `init` share. */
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
import type { KeyPool, Keys } from '../../../pki/key-pool.js'
import type { KubeletService } from '../../service/kubelet-service.js'
import type { Launcher } from '../../service/machine-service.js'
import type { Client } from '../../../client/client.js'
import type { EtcdVersion } from '../../../manifests/etcd.js'

export interface InitContext extends PhaseContext {
  readonly init: InitConfiguration
  readonly cluster: ClusterConfiguration
  /** The KubeletConfiguration and KubeProxyConfiguration from the configuration file. */
  readonly kubelet?: Readonly<Record<string, unknown>>
  readonly kubeProxy?: Readonly<Record<string, unknown>>
  /** Undefined if the cluster has neither a virtual IP nor node-local load balancers. */
  readonly endpoint?: EndpointConfiguration
  /** The choices for the built-in pod network. Only `init` has them. */
  readonly network?: NetworkConfiguration
  readonly files: NodeFiles
  readonly nowMs: number
  readonly clock: Clock
  /** The name of the host, which can differ from the node name. */
  readonly hostname: string
  readonly service: KubeletService
  readonly launcher: Launcher
  /** Returns the version of the installed etcd. Throws QuorateError if there is none. */
  etcdVersion(): EtcdVersion
  /** Returns a client with administrator credentials. */
  client(): Promise<Client>
  /** --ignore-preflight-errors */
  readonly ignoredErrors: readonly string[]
  /** The paths of the phases that the user skips. */
  readonly skippedPhases?: readonly string[]
  /** --upload-certs */
  readonly uploadCerts: boolean
  /** The key that encrypts the uploaded certificates. The upload-certs phase sets it. */
  certificateKey?: string | undefined
  /** The token that nodes join with. The bootstrap-token phase sets it. */
  joinToken?: string | undefined
  /** Keys generated in advance for new certificates. Without it, each key is generated on demand. */
  readonly keys?: KeyPool
  readonly adminKeys?: Promise<Keys> | undefined
  /** The patches from --patches, if any. */
  readonly patches?: PatchSet
  /** --skip-token-print, --skip-certificate-key-print */
  readonly withheld?: { readonly token: boolean; readonly certificateKey: boolean }
}

export function ownerOf({ cluster, init, nowMs, endpoint, adminKeys }: InitContext): CertificateOwner & KubeconfigOwner & ManifestOwner {
  const { nodeRegistration, localAPIEndpoint, timeouts } = init
  const nodeLoadBalancer = endpoint?.nodeLoadBalancer === true
  return {
    cluster,
    nodeName: nodeRegistration.name,
    endpoint: localAPIEndpoint,
    nowMs,
    nodeLoadBalancer,
    adminKeys,
    startTimeout: timeouts.controlPlaneComponentHealthCheck,
  }
}

/** Applies --patches to a static pod, a configuration or another object. */
export function patched<T extends object>({ patches }: InitContext, target: PatchTarget, object: T): T {
  return patches?.apply(target, object) ?? object
}

export function certificatesOf({ files, cluster, nowMs, keys }: InitContext): CertificateDirectory {
  return new CertificateDirectory(files, cluster, nowMs, keys)
}
