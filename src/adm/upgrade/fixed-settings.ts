/**
 * Finds the changes of a configuration that a running cluster cannot take. The node's files show the values in use, so a configuration
 * that only catches up with a migration by hand is accepted.
 */
import { QuorateError } from '../../base/errors.js'
import { readCertificateNames } from '../../pki/certificate-names.js'
import type { StaticPod } from '../../manifests/static-pod.js'
import type { CertificateDirectory } from '../certs/directory.js'
import { hasCompactNodes } from '../config/feature-gates.js'
import type { ClusterConfiguration } from '../config/types.js'
import type { EndpointConfiguration } from '../endpoint/configuration.js'
import type { NodeFiles } from '../machine/node-files.js'
import { recordedPod } from '../manifests/applied.js'
import { type Change, differences } from './edits.js'
import type { ManifestChange } from './manifests.js'
import { manifestPath } from '../manifests/manifests.js'
import { containerOf, flagOf, readPod } from '../manifests/pod-file.js'

export interface ChangedNode {
  readonly files: NodeFiles
  readonly certificates: CertificateDirectory
  readonly previous: ClusterConfiguration
  readonly cluster: ClusterConfiguration
  readonly endpoint: EndpointConfiguration
  readonly manifests: readonly ManifestChange[]
}

interface PodSetting {
  readonly field: string
  readonly pod: string
  read(pod: StaticPod): string | undefined
  /** On a node without a record, a difference from this default is a hand edit. A restore with etcdctl makes one. */
  readonly editedDefault?: string
}

const podSettings: readonly PodSetting[] = [
  { field: 'networking.serviceSubnet', pod: 'kube-apiserver', read: (pod) => flagOf(pod, 'service-cluster-ip-range') },
  { field: 'networking.podSubnet', pod: 'kube-controller-manager', read: (pod) => flagOf(pod, 'cluster-cidr') },
  {
    field: 'certificatesDir',
    pod: 'kube-apiserver',
    read: (pod) => containerOf(pod)?.volumeMounts?.find(({ name }) => name === 'k8s-certs')?.mountPath,
  },
  { field: 'etcd.local.dataDir', pod: 'etcd', read: (pod) => flagOf(pod, 'data-dir'), editedDefault: '/var/lib/etcd' },
]

const serviceName = 'kubernetes.default.svc.'

export function cannotChange(field: string, from: string | undefined, to: string | undefined): string {
  return `${field} cannot change from ${from ?? 'none'} to ${to ?? 'none'}`
}

export function cannotApply(errors: readonly string[], changes: readonly Change[] = []): QuorateError {
  const details = `${errors.join('\n  ')}\n${differences(changes)}`.trimEnd()
  return new QuorateError('BadConfig', `cannot apply the configuration, so nothing was changed:\n  ${details}`, {
    remedy:
      'Restore the values in use, in your --config file or with "kubectl edit -n kube-system configmap/kubeadm-config". A file replaces the whole ClusterConfiguration, and can leave out any document. To finish an interrupted upgrade, pass its --config file again.',
  })
}

/** Returns a message for each such change. The control plane endpoint has its own rule. */
export function fixedSettingErrors(node: ChangedNode): string[] {
  const { files, previous, cluster, endpoint } = node
  const hasLoadBalancer = files.exists(manifestPath('quorate-lb'))
  const virtualIp = flagOf(readPod(files, 'quorate-virtual-ip'), 'address')
  const values: readonly (readonly [field: string, inUse: string | undefined, wanted: string | undefined])[] = [
    ...podSettings.flatMap((setting) => podValues(setting, node)),
    ['networking.dnsDomain', dnsDomainInUse(node), cluster.networking.dnsDomain],
    ['etcd', etcdInUse(node), cluster.etcd.local ? 'local' : 'external'],
    ['caCertificateValidityPeriod', previous.caCertificateValidityPeriod, cluster.caCertificateValidityPeriod],
    ['featureGates.CompactNodes', 'false', String(hasCompactNodes(cluster))],
    ['nodeLoadBalancer', String(hasLoadBalancer), String(endpoint.nodeLoadBalancer === true)],
    ['virtualIP', virtualIp ?? endpoint.virtualIP, endpoint.virtualIP],
  ]
  return values.filter(([, inUse, wanted]) => inUse !== wanted).map(([field, inUse, wanted]) => cannotChange(field, inUse, wanted))
}

function podValues(
  { field, pod, read, editedDefault }: PodSetting,
  { files, manifests }: ChangedNode,
): (readonly [string, string | undefined, string | undefined])[] {
  const change = manifests.find(({ path }) => path === manifestPath(pod))
  if (!change?.current) return []
  const wanted = read(change.wanted)
  const record = recordedPod(files, pod)
  const isUnchanged = record ? read(record.generated) === wanted : editedDefault !== undefined && wanted === editedDefault
  return isUnchanged ? [] : [[field, read(change.current), wanted]]
}

/** The API server's certificate names the domain, whatever its flags are. */
function dnsDomainInUse({ certificates, cluster }: ChangedNode): string {
  const { dnsDomain } = cluster.networking
  const certificate = certificates.certificateOf('apiserver')
  const names = certificate ? readCertificateNames(certificate).dnsNames : []
  const domains = names.filter((name) => name.startsWith(serviceName)).map((name) => name.slice(serviceName.length))
  return domains.includes(dnsDomain) ? dnsDomain : (domains[0] ?? dnsDomain)
}

/** A member's manifest may be moved aside for a repair, so an API server that uses the local member also counts. */
function etcdInUse({ files, cluster }: ChangedNode): string {
  const servers = flagOf(readPod(files, 'kube-apiserver'), 'etcd-servers')
  if (cluster.etcd.external)
    return files.exists(manifestPath('etcd')) && servers !== cluster.etcd.external.endpoints.join(',') ? 'local' : 'external'
  return files.exists(manifestPath('etcd')) || servers === undefined || servers.includes('//127.0.0.1:') ? 'local' : 'external'
}
