/**
 * Builds a cluster's KubeletConfiguration. The administrator's values override kubeadm's defaults and the values derived from the cluster's
 * network.
 */
import { serviceAddress } from '../certs/specs.js'
import type { ClusterConfiguration } from '../config/types.js'
import { manifestDirectory } from '../manifests/manifests.js'
import { yamlDocuments } from '../output/yaml.js'
import { merged } from '../../kubelet/configuration/read.js'

type Given = Readonly<Record<string, unknown>>

/** The DNS Service has the tenth address of the Service range. */
const dnsIndex = 10n

export function kubeletConfiguration(cluster: ClusterConfiguration, given: Given = {}): Given {
  const { networking, certificatesDir } = cluster
  const defaults = {
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: `${certificatesDir}/ca.crt` },
    },
    authorization: { mode: 'Webhook' },
    cgroupDriver: 'systemd',
    clusterDNS: [serviceAddress(networking.serviceSubnet, dnsIndex)],
    clusterDomain: networking.dnsDomain,
    healthzBindAddress: '127.0.0.1',
    healthzPort: 10_248,
    rotateCertificates: true,
    staticPodPath: manifestDirectory,
  }
  // As in kubeadm, setting one field of `authentication` keeps the defaults of the others, such as the client CA.
  return { ...merged(defaults, given), apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration' }
}

export function kubeletConfigurationText(configuration: Given): string {
  return yamlDocuments([configuration])
}
