/** The files of a healthy kubeadm cluster with three control plane nodes and a worker. */
import { kubernetesVersion } from '../../../../api/version.js'
import { dayMs } from '../../../../base/duration.js'
import { controlPlaneComponents, controlPlanePod } from '../../../../manifests/control-plane.js'
import { manifestText } from '../../../../manifests/static-pod.js'
import { createLeaf } from '../../../../pki/certificates.js'
import { apiServerFiles, type ClusterPki, createClusterPki, etcdClientFiles, etcdMemberFiles, sharedFiles } from '../../../../pki/cluster-pki.js'
import { createKubeconfig, type KubeconfigOptions, kubeconfigText } from '../../../../pki/kubeconfig.js'

export type Files = Record<string, string | null | undefined>

export const nowMs = Date.UTC(2030, 0, 1)
export const pki = '/etc/kubernetes/pki'
export const endpoint = 'https://api.example.com:6443'
export const rotatedPair = '/var/lib/kubelet/pki/kubelet-client-current.pem'

export const cas: ClusterPki = await createClusterPki(nowMs - 1_000 * dayMs)

export async function kubeconfig(user: string, options: Partial<KubeconfigOptions> = {}): Promise<string> {
  return kubeconfigText(await createKubeconfig({ ca: cas.ca, server: endpoint, user, nowMs, ...options }))
}

export async function controlPlane(number: number, issuers: ClusterPki = cas, issuedMs: number = nowMs): Promise<Files> {
  const [nodeName, address] = [`cp-${number}`, `192.0.2.${number}`]
  const names = { nodeName, ipAddresses: [address], dnsNames: ['api.example.com'], serviceIp: '10.96.0.1' }
  const pairs = {
    ...sharedFiles(issuers),
    ...(await apiServerFiles(issuers, names, issuedMs)),
    ...(await etcdClientFiles(issuers, issuedMs)),
    ...(await etcdMemberFiles(issuers, names, issuedMs)),
  }
  const shared = { ca: issuers.ca, nowMs: issuedMs }
  const local = { ...shared, server: `https://${address}:6443` }
  return {
    ...Object.fromEntries(Object.entries(pairs).map(([name, text]) => [`${pki}/${name}`, text])),
    ...manifests(address),
    ...kubeletConfiguration,
    '/etc/kubernetes/admin.conf': await kubeconfig('kubernetes-admin', { ...shared, groups: ['kubeadm:cluster-admins'] }),
    '/etc/kubernetes/scheduler.conf': await kubeconfig('system:kube-scheduler', local),
    '/etc/kubernetes/controller-manager.conf': await kubeconfig('system:kube-controller-manager', local),
    '/etc/kubernetes/kubelet.conf': await kubeconfig(`system:node:${nodeName}`, { ...local, groups: ['system:nodes'] }),
  }
}

export async function worker(name: string): Promise<Files> {
  const { cert, key } = await createLeaf(cas.ca, { commonName: `system:node:${name}`, organizations: ['system:nodes'], usages: ['client'], nowMs })
  return {
    ...kubeletConfiguration,
    [`${pki}/ca.crt`]: cas.ca.cert,
    [rotatedPair]: cert + key,
    '/etc/kubernetes/kubelet.conf': (await kubeconfig('default')).replace(/(client-\w+)-data: .*/g, `$1: ${rotatedPair}`),
  }
}

const kubeletConfiguration = { '/var/lib/kubelet/config.yaml': `authentication: {x509: {clientCAFile: ${pki}/ca.crt}}` }

function manifests(address: string): Files {
  const client = `${pki}/apiserver-etcd-client`
  const options = {
    advertiseAddress: address,
    apiServerPort: 6443,
    etcd: { servers: ['https://127.0.0.1:2379'], tls: { caFile: `${pki}/etcd/ca.crt`, certFile: `${client}.crt`, keyFile: `${client}.key` } },
    serviceSubnet: '10.96.0.0/12',
    certificatesDir: pki,
    clusterName: 'kubernetes',
    dnsDomain: 'cluster.local',
    image: (name: string) => `registry.k8s.io/${name}:${kubernetesVersion}`,
  }
  const flags = [
    `--advertise-client-urls=https://${address}:2379`,
    `--listen-client-urls=https://127.0.0.1:2379,https://${address}:2379`,
    `--initial-advertise-peer-urls=https://${address}:2380`,
    ...['cert-file=server.crt', 'key-file=server.key', 'peer-cert-file=peer.crt', 'peer-key-file=peer.key', 'trusted-ca-file=ca.crt'].map(
      (flag) => `--${flag.replace('=', `=${pki}/etcd/`)}`,
    ),
  ]
  const container = { name: 'etcd', image: 'registry.k8s.io/etcd:3.6.4-0', command: ['etcd', ...flags], volumeMounts: [{ name: 'certs', mountPath: `${pki}/etcd` }] }
  const spec = { containers: [container], volumes: [{ name: 'certs', hostPath: { path: `${pki}/etcd` } }] }
  return {
    ...Object.fromEntries(controlPlaneComponents.map((name) => [`/etc/kubernetes/manifests/${name}.yaml`, manifestText(controlPlanePod(name, options))])),
    '/etc/kubernetes/manifests/etcd.yaml': JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'etcd', namespace: 'kube-system' }, spec }),
  }
}
