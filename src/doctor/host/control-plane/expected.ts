/** Derives what a manifest should contain from the other control plane nodes and from kubeadm's defaults. */
import { controlPlanePod } from '../../../manifests/control-plane.js'
import { etcdPod } from '../../../manifests/etcd.js'
import { manifestText } from '../../../manifests/static-pod.js'
import { pkiDirectory } from '../pki/roles.js'
import { type Instance, mostFrequent } from './instances.js'
import { type ComponentName, type Manifest, manifestPathOf, parseManifest } from './manifests.js'

export const defaultDataDirectory = '/var/lib/etcd'

/** Flags whose values differ between the nodes of a healthy cluster. */
const nodeSpecific = /^(advertise-address|bind-address|secure-port|etcd-servers|name|initial-.*|.*-urls)$/
/** Flags whose values are chosen when a cluster is created, so that kubeadm's default proves nothing. */
const clusterSpecific = /^(service-cluster-ip-range|cluster-name|.*feature-gates)$/

export const isNodeSpecific = (flag: string): boolean => nodeSpecific.test(flag)

/** Returns the manifest that kubeadm generates. Its addresses are placeholders. */
export function defaultManifest(component: ComponentName, pki = pkiDirectory): Manifest {
  const url = 'https://127.0.0.1:2379'
  const client = `${pki}/apiserver-etcd-client`
  const pod =
    component === 'etcd'
      ? etcdPod({
          name: 'etcd',
          clientUrl: url,
          peerUrl: url,
          metricsPort: 2381,
          initialCluster: [],
          pki: `${pki}/etcd`,
          dataDir: defaultDataDirectory,
          version: { text: '3.6.0', major: 3, minor: 6, patch: 0 },
        })
      : controlPlanePod(component, {
          advertiseAddress: '127.0.0.1',
          apiServerPort: 6443,
          etcd: { servers: [url], tls: { caFile: `${pki}/etcd/ca.crt`, certFile: `${client}.crt`, keyFile: `${client}.key` } },
          serviceSubnet: '10.96.0.0/12',
          certificatesDir: pki,
          clusterName: 'kubernetes',
          dnsDomain: 'cluster.local',
          image: (name) => name,
        })
  return parseManifest(manifestPathOf(component), manifestText(pod)) as Manifest
}

/** Returns kubeadm's manifest for the certificates directory that most of the instance's flags use. */
export function defaultsFor({ component, flags }: Instance): Manifest {
  const standard = defaultManifest(component)
  const directories = [...standard.flags].flatMap(([name, path]) => {
    const suffix = path.slice(pkiDirectory.length)
    const value = flags.get(name)
    return path.startsWith(pkiDirectory) && value?.endsWith(suffix) ? [value.slice(0, -suffix.length)] : []
  })
  const pki = mostFrequent(directories) ?? pkiDirectory
  return pki === pkiDirectory ? standard : defaultManifest(component, pki)
}

/** Returns the value that a flag should have, or undefined if it is unknown or the flag is normally not set. */
export function expectedFlag(name: string, peers: readonly Instance[], defaults: Manifest): string | undefined {
  if (isNodeSpecific(name)) return undefined
  if (peers.length > 0) return mostFrequent(peers.map(({ flags }) => flags.get(name)))
  return clusterSpecific.test(name) ? undefined : defaults.flags.get(name)
}
