/** The KubeletConfiguration of a kubelet, as kubeadm writes it, with the ports of this cluster. */
import { writeYaml } from '../../../api/codec/yaml/write-yaml.js'
import { dnsServiceIp } from '../../../dns/manifests.js'
import { type Document, merged } from '../../../kubelet/configuration/read.js'
import { type ClusterSettings, dnsDomainOf } from '../../config/layout/settings.js'
import { subnetsOf } from '../../config/node-addresses.js'
import { sharedDiskSettings } from '../../../adm/kubelet/shared-disk.js'
import type { ControlPlanePorts } from '../../home/port-allotment.js'

/** The user's fields are merged into the defaults, so that one field of `authentication` does not remove the client CA. */
function common(settings: ClusterSettings | undefined, own: Document = {}): Document {
  return merged({ ...defaults(settings), ...own }, settings?.kubelet ?? {})
}

const defaults = (settings: ClusterSettings | undefined): Document => ({
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  authentication: {
    anonymous: { enabled: false },
    webhook: { enabled: true },
    x509: { clientCAFile: '/etc/kubernetes/pki/ca.crt' },
  },
  authorization: { mode: 'Webhook' },
  clusterDNS: [dnsServiceIp(subnetsOf(settings).serviceSubnet)],
  clusterDomain: dnsDomainOf(settings),
})

/** Returns the KubeletConfiguration of a control plane node as YAML. */
export function kubeletConfigText(settings: ClusterSettings | undefined, ports?: ControlPlanePorts): string {
  return writeYaml({
    ...common(settings, { rotateCertificates: true, imageGCHighThresholdPercent: sharedDiskSettings.imageGCHighThresholdPercent }),
    ...(ports ? { address: '127.0.0.1', port: ports.kubelet, healthzBindAddress: '127.0.0.1', healthzPort: ports.kubeletHealthz } : {}),
    ...(settings?.copy?.hasNodes ? { registerNode: false } : {}),
    staticPodPath: '/etc/kubernetes/manifests',
  })
}

export interface RealNodeKubelet {
  /** The address on which the kubelet listens. */
  readonly address: string
  readonly port: number
  readonly endpoint: string
  /** The parent cgroup of the pods, or undefined if the node has no cgroups. */
  readonly cgroupRoot: string | undefined
}

export function realNodeConfigText(
  settings: ClusterSettings | undefined,
  { address, port, endpoint, cgroupRoot }: RealNodeKubelet,
): string {
  const groups = cgroupRoot === undefined ? { cgroupsPerQOS: false, enforceNodeAllocatable: [] } : { cgroupRoot }
  return writeYaml({
    ...common(settings, sharedDiskSettings),
    address,
    port,
    healthzPort: 0,
    containerRuntimeEndpoint: endpoint,
    ...groups,
  })
}
