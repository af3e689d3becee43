/** The KubeletConfiguration of a kubelet, as kubeadm writes it, with the ports of this cluster. */
import { writeYaml } from '../api/codec/yaml/write-yaml.js'
import type { ControlPlanePorts } from './cluster-state.js'

const common = {
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  authentication: {
    anonymous: { enabled: false },
    webhook: { enabled: true },
    x509: { clientCAFile: '/etc/kubernetes/pki/ca.crt' },
  },
  authorization: { mode: 'Webhook' },
  clusterDNS: ['10.96.0.10'],
  clusterDomain: 'cluster.local',
}

/** Of a control plane's. */
export function kubeletConfigText(ports?: ControlPlanePorts): string {
  return writeYaml({
    ...common,
    ...(ports ? { address: '127.0.0.1', port: ports.kubelet, healthzBindAddress: '127.0.0.1', healthzPort: ports.kubeletHealthz } : {}),
    rotateCertificates: true,
    staticPodPath: '/etc/kubernetes/manifests',
  })
}

export interface RealNodeKubelet {
  /** Where it listens. */
  readonly address: string
  readonly port: number
  readonly endpoint: string
  /** undefined: there are no groups to put pods in. */
  readonly cgroupRoot: string | undefined
}

export function realNodeConfigText({ address, port, endpoint, cgroupRoot }: RealNodeKubelet): string {
  const groups = cgroupRoot === undefined ? { cgroupsPerQOS: false, enforceNodeAllocatable: [] } : { cgroupRoot }
  return writeYaml({ ...common, address, port, healthzPort: 0, containerRuntimeEndpoint: endpoint, ...groups })
}
