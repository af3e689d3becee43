/** The static pods by which a machine reaches the API servers, or is reached as one. */
import { nativeImage } from '../../manifests/images.js'
import { type StaticPod, staticPod } from '../../manifests/static-pod.js'
import { kubeconfigPath } from '../kubeconfigs/kubeconfigs.js'
import { containerPod } from '../manifests/container-pod.js'
import { kubeletCertificateDirectory, kubeletKubeconfigPath } from '../service/kubelet-service.js'
import { loadBalancerAddress } from './configuration.js'

/** What outlives a restart and belongs to no pod. */
export const stateDirectory = '/var/lib/quorate'

const { host, port } = loadBalancerAddress

/** `firstServer`: HOST:PORT by which the cluster is found until it has said which API servers it has. */
export function loadBalancerPod({ caFile, firstServer }: { caFile: string; firstServer: string }): StaticPod {
  const pod = staticPod({
    name: 'quorate-lb',
    command: 'lb',
    image: nativeImage('lb'),
    tier: 'node',
    port,
    flags: {
      backends: `endpoint=${firstServer}`,
      'ca-file': caFile,
      kubeconfig: kubeletKubeconfigPath,
      listen: `${host}:${port}`,
      'servers-file': `${stateDirectory}/api-servers.json`,
    },
    probes: { livenessProbe: { tcpSocket: { host, port: 'probe-port' }, periodSeconds: 10, failureThreshold: 3 } },
    requests: { cpu: '50m' },
    volumes: [
      ['kubeconfig', kubeletKubeconfigPath, 'FileOrCreate'],
      // The kubeconfig names the kubelet's client certificate, which is replaced at each renewal.
      ['kubelet-certs', kubeletCertificateDirectory, 'DirectoryOrCreate'],
      ['state', stateDirectory, 'DirectoryOrCreate'],
    ],
  })
  return containerPod(pod)
}

export function virtualIpPod({ address, caFile, nodeName }: { address: string; caFile: string; nodeName: string }): StaticPod {
  // It may write the Lease, and speaks with this machine's own API server: who has none that works must not hold the address.
  const kubeconfig = kubeconfigPath('controller-manager')
  const pod = staticPod({
    name: 'quorate-virtual-ip',
    command: 'virtual-ip',
    image: nativeImage('virtual-ip'),
    flags: { address, 'ca-file': caFile, 'hostname-override': nodeName, kubeconfig },
    probes: {},
    capabilities: ['NET_ADMIN'],
    requests: { cpu: '50m' },
    volumes: [['kubeconfig', kubeconfig, 'FileOrCreate']],
  })
  return containerPod(pod)
}
