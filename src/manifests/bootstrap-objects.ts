/**
 * The RBAC objects and ConfigMaps that kubeadm creates in a new cluster for administrators and joining nodes. The names and rules match
 * kubeadm's.
 */
import { writeYaml } from '../api/codec/yaml/write-yaml.js'
import type { UnknownObject } from '../api/object.js'

const rbac = 'rbac.authorization.k8s.io'
export const bootstrappers = 'system:bootstrappers:kubeadm:default-node-token'

export interface JoinOptions {
  readonly serverUrl: string
  readonly caPem: string
}

export interface BootstrapOptions extends JoinOptions {
  /** The KubeletConfiguration of the nodes, as text. */
  readonly kubeletConfig: string
}

export function bootstrapObjects({ serverUrl, caPem, kubeletConfig }: BootstrapOptions): UnknownObject[] {
  return [
    adminBinding(),
    ...published('kubeadm:kubelet-config', {
      object: { ...head('v1', 'ConfigMap', 'kubelet-config', 'kube-system'), data: { kubelet: kubeletConfig } },
      to: [group('system:nodes'), group(bootstrappers)],
    }),
    ...bootstrapTokenObjects({ serverUrl, caPem }),
  ]
}

/** Grants cluster-admin to the group in the certificate of `admin.conf`. */
export function adminBinding(): UnknownObject {
  return clusterBinding('kubeadm:cluster-admins', 'cluster-admin', group('kubeadm:cluster-admins'))
}

/** Returns the binding that lets the API server call kubelets, for logs and exec. Clusters of the first release lack it. */
export function kubeletClientBinding(): UnknownObject {
  return clusterBinding('kubeadm:apiserver-kubelet-client', 'system:kubelet-api-admin', user('kube-apiserver-kubelet-client'))
}

/**
 * Returns the objects that let a node with a bootstrap token discover the cluster and get its certificate approved automatically. They also
 * let the API server call its kubelet.
 */
export function bootstrapTokenObjects({ serverUrl, caPem }: JoinOptions): UnknownObject[] {
  const requests = 'system:certificates.k8s.io:certificatesigningrequests'
  return [
    {
      ...head(`${rbac}/v1`, 'ClusterRole', 'kubeadm:get-nodes'),
      rules: [{ apiGroups: [''], resources: ['nodes'], verbs: ['get'] }],
    },
    clusterBinding('kubeadm:get-nodes', 'kubeadm:get-nodes', group(bootstrappers)),
    clusterBinding('kubeadm:kubelet-bootstrap', 'system:node-bootstrapper', group(bootstrappers)),
    clusterBinding('kubeadm:node-autoapprove-bootstrap', `${requests}:nodeclient`, group(bootstrappers)),
    clusterBinding('kubeadm:node-autoapprove-certificate-rotation', `${requests}:selfnodeclient`, group('system:nodes')),
    kubeletClientBinding(),
    ...published('kubeadm:bootstrap-signer-clusterinfo', {
      object: { ...head('v1', 'ConfigMap', 'cluster-info', 'kube-public'), data: { kubeconfig: clusterInfo(serverUrl, caPem) } },
      to: [user('system:anonymous')],
    }),
  ]
}

export interface Subject {
  readonly apiGroup: string
  readonly kind: 'Group' | 'User'
  readonly name: string
}

export function group(name: string): Subject {
  return { apiGroup: rbac, kind: 'Group', name }
}

function user(name: string): Subject {
  return { apiGroup: rbac, kind: 'User', name }
}

export function head(apiVersion: string, kind: string, name: string, namespace?: string): UnknownObject {
  return { apiVersion, kind, metadata: { name, ...(namespace ? { namespace } : {}) } }
}

function clusterBinding(name: string, role: string, subject: Subject): UnknownObject {
  return {
    ...head(`${rbac}/v1`, 'ClusterRoleBinding', name),
    roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: role },
    subjects: [subject],
  }
}

/** Returns a ConfigMap or Secret with a Role and RoleBinding that let the subjects get only that object. */
export function published(role: string, { object, to }: { object: UnknownObject; to: readonly Subject[] }): UnknownObject[] {
  const { name, namespace } = object.metadata
  const resource = object.kind === 'Secret' ? 'secrets' : 'configmaps'
  return [
    object,
    {
      ...head(`${rbac}/v1`, 'Role', role, namespace),
      rules: [{ apiGroups: [''], resources: [resource], resourceNames: [name], verbs: ['get'] }],
    },
    {
      ...head(`${rbac}/v1`, 'RoleBinding', role, namespace),
      roleRef: { apiGroup: rbac, kind: 'Role', name: role },
      subjects: to,
    },
  ]
}

/** Returns the public kubeconfig for cluster-info, which has only the API server's address and the CA certificate. */
function clusterInfo(server: string, caPem: string): string {
  const cluster = { 'certificate-authority-data': Buffer.from(caPem).toString('base64'), server }
  return writeYaml({
    apiVersion: 'v1',
    clusters: [{ cluster, name: '' }],
    contexts: null,
    'current-context': '',
    kind: 'Config',
    users: null,
  })
}
