/** The static pods of the node-local load balancer and the virtual IP. */
import { nativeImage } from '../../manifests/images.js'
import { startupProbe } from '../../manifests/startup-probe.js'
import { type StaticPod, staticPod } from '../../manifests/static-pod.js'
import { kubeconfigPath } from '../kubeconfigs/kubeconfigs.js'
import { containerPod } from '../manifests/container-pod.js'
import { kubeletCertificateDirectory, kubeletKubeconfigPath } from '../service/kubelet-service.js'
import { loadBalancerAddress } from './configuration.js'

/** The directory for state that survives restarts and belongs to no pod. */
export const stateDirectory = '/var/lib/quorate'

const { host, port } = loadBalancerAddress

/** `firstServer` is the HOST:PORT that the load balancer uses until it has discovered the API servers. */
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
    probes: {
      startupProbe: startupProbe({ tcpSocket: { host, port: 'probe-port' } }),
      livenessProbe: { tcpSocket: { host, port: 'probe-port' }, periodSeconds: 10, failureThreshold: 3 },
    },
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

interface VirtualIpPodOptions {
  readonly address: string
  readonly caFile: string
  readonly nodeName: string
  /** Defaults to the built-in image, which only Quorate's kubelet runs. */
  readonly image?: string
}

export function virtualIpPod({ address, caFile, nodeName, image = nativeImage('virtual-ip') }: VirtualIpPodOptions): StaticPod {
  // This kubeconfig can update the Lease and points to the local API server.
  const kubeconfig = kubeconfigPath('controller-manager')
  const pod = staticPod({
    name: 'quorate-virtual-ip',
    command: 'virtual-ip',
    image,
    flags: {
      address,
      'ca-file': caFile,
      'hostname-override': nodeName,
      kubeconfig,
    },
    probes: {},
    capabilities: ['NET_ADMIN'],
    requests: { cpu: '50m' },
    volumes: [
      ['kubeconfig', kubeconfig, 'FileOrCreate'],
      ['ca-file', caFile, 'File'],
    ],
  })
  return containerPod(pod)
}
