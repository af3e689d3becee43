import type { KubeObject } from '../../api/object.js'
import { builtinResources } from '../../api/registry.js'
import type { Pod } from '../../api/types/core-v1.js'

/** Names an object as people do: by kind, not by resource. `namespace` is '' for cluster-scoped objects. */
export interface Subject {
  readonly kind: string
  readonly namespace: string
  readonly name: string
  /** The API group of a custom resource, whose kind can have the same name as another. Built-in kinds omit it. */
  readonly group?: string
}

/** Returns the `group` field of a subject that has this apiVersion. */
export function customGroupOf(apiVersion: unknown): Pick<Subject, 'group'> {
  const group = typeof apiVersion === 'string' ? /^(.+)\//.exec(apiVersion)?.[1] : undefined
  return group === undefined || builtinResources().some((each) => each.group === group) ? {} : { group }
}

/** Returns the subject of an object. The caller passes the kind, because the items of a list omit it. */
export function subjectOf(kind: string, { metadata }: KubeObject): Subject {
  return { kind, namespace: metadata.namespace ?? '', name: metadata.name ?? '' }
}

/** Returns a description such as "Deployment shop/web" or "Node worker-1". */
export function subjectText({ kind, namespace, name }: Subject): string {
  return namespace ? `${kind} ${namespace}/${name}` : `${kind} ${name}`
}

export const nodeSubject = (name = ''): Subject => ({ kind: 'Node', namespace: '', name })

/** The ServiceAccount that a pod runs as. */
export const accountOf = (pod: Pod): Subject => ({ ...subjectOf('ServiceAccount', pod), name: pod.spec?.serviceAccountName ?? 'default' })

/** Returns the subject that stands for the spec of a pod. */
export const specSubject = (pod: Subject): Subject => ({ ...pod, kind: 'PodSpec' })

/** Returns the subject that links a pod's failure to the finding about its permissions. */
export const permissionsSubject = (pod: Pod): Subject => subjectOf('Permissions', pod)

/** The host of a Node, which the checks in host/ inspect. */
export const machineSubject = (node: string): Subject => ({ kind: 'Machine', namespace: '', name: node })

/** A component that runs as a static pod on a node, whether or not it has a mirror pod. */
export const componentSubject = (component: string, node: string): Subject => ({
  kind: 'Component',
  namespace: '',
  name: `${component}/${node}`,
})

/** A member of the etcd cluster, as opposed to its process, which is a component. */
export const etcdMemberSubject = (name: string): Subject => ({ kind: 'EtcdMember', namespace: '', name })

/** A host whose etcd data is outdated. It must rejoin, so advice to start or repair it follows from the finding about that. */
export const oldMemberSubject = (node: string): Subject => ({ kind: 'OldEtcdMember', namespace: '', name: node })

/** A process that the control plane nodes of `quorate up` share. */
export const processSubject = (name: 'store' | 'load balancer'): Subject => ({ kind: 'Process', namespace: '', name })

/** The Service that every cluster has for its API servers. It stands for the API server that responds, whichever one that is. */
export const apiServiceSubject: Subject = { kind: 'Service', namespace: 'default', name: 'kubernetes' }

/** The controller manager of a cluster, wherever it runs, and its leader Lease. */
export const controllerManagerSubjects = [
  { kind: 'Component', namespace: '', name: 'kube-controller-manager' },
  { kind: 'Lease', namespace: 'kube-system', name: 'kube-controller-manager' },
] as const satisfies readonly Subject[]

/** The scheduler of a cluster, wherever it runs, and its leader Lease. */
export const schedulerSubjects = [
  { kind: 'Component', namespace: '', name: 'kube-scheduler' },
  { kind: 'Lease', namespace: 'kube-system', name: 'kube-scheduler' },
] as const satisfies readonly Subject[]

/** The part of the controller manager that signs approved certificate requests. */
export const signerSubject: Subject = { kind: 'Signer', namespace: '', name: 'kube-controller-manager' }

/** The flags of a component on one host. */
export const flagsSubject = (component: string, node: string): Subject => ({ kind: 'Flags', namespace: '', name: `${component}/${node}` })

/** The client certificate in admin.conf, which users copy into their own kubeconfigs. */
export const adminCredentialsSubject: Subject = { kind: 'Credentials', namespace: '', name: 'admin' }

/** The certificate that a running API server presents, which can differ from the one on its disk. */
export const servedCertificateSubject: Subject = { kind: 'ServedCertificate', namespace: '', name: 'kube-apiserver' }

/** A pod's DNS lookups, which can be blocked on the way to cluster DNS. */
export const lookupsSubject = (pod: Pod): Subject => subjectOf('Lookups', pod)

/**
 * A part of a node's network. "NetworkAgent" is the network add-on's pod, "PodNetwork" connects new pods, "Traffic" carries the packets of
 * running pods, "KubeletPort" is the path from the API server, and "Resolver" is the resolv.conf that the kubelet passes to pods.
 * "BridgeModule" is the br_netfilter kernel module, and "ApiPath" is the path from the node to the API server.
 */
export const networkSubject = (
  kind: 'NetworkAgent' | 'PodNetwork' | 'Traffic' | 'KubeletPort' | 'Resolver' | 'BridgeModule' | 'ApiPath',
  node: string,
): Subject => ({
  kind,
  namespace: '',
  name: node,
})

/** Returns the name of the host that a subject stands for or runs on. The list is empty for any other subject. */
export function hostOf({ kind, name }: Subject): readonly string[] {
  if (kind === 'Component') return name.split('/').slice(1)
  return ['Node', 'Machine', 'Certificates', 'EtcdMember'].includes(kind) ? [name] : []
}

const foundations: ReadonlySet<string> = new Set([
  'PodNetwork',
  'Traffic',
  'KubeletPort',
  'Node',
  'Machine',
  'Component',
  'Process',
  'EtcdMember',
  'APIServer',
])

/** Returns whether the subject is cluster infrastructure, such as a host, a control plane component or DNS. */
export const isInfrastructure = ({ kind, namespace }: Subject): boolean => foundations.has(kind) || namespace === 'kube-system'

/** Returns the subject that stands for the API at the server URL of a kubeconfig. */
export const endpointSubject = (server: string): Subject => ({ kind: 'APIServer', namespace: '', name: server })
