/** Finds control plane components by their mirror pods, in kubeadm's layout. Managed clusters have none. */
import { isMirrorPod } from '../../../api/pods/pod-state.js'
import type { Pod } from '../../../api/types/core-v1.js'
import { flagsIn } from '../../../base/flags-in.js'
import type { Snapshot } from '../../snapshot/snapshot.js'
import type { Subject } from '../../objects/subject.js'

/** The components that every kubeadm control plane node runs, apart from etcd. */
export const components = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const

/** A new node, webhook or aggregated API can take this long to start its servers. */
export const installMs = 120_000

export const controllerManagerLog = 'kubectl logs -n kube-system -l component=kube-controller-manager'

/** Returns the mirror pods in kube-system, or only those of one component. */
export function staticPods({ pods }: Snapshot, component?: string): readonly Pod[] {
  return pods.filter(
    (pod) => pod.metadata.namespace === 'kube-system' && isMirrorPod(pod) && (!component || componentOf(pod) === component),
  )
}

const componentOf = ({ metadata }: Pod): string => metadata.labels?.component ?? metadata.name ?? ''

export const flagsOf = ({ spec }: Pod): ReadonlyMap<string, string> =>
  flagsIn((spec?.containers ?? []).flatMap(({ command = [], args = [] }) => [...command, ...args]))

/** Returns the names of the nodes that run any of the components. */
export function controlPlaneNodes(pods: readonly Pod[]): readonly string[] {
  const known: ReadonlySet<string> = new Set(components)
  return [...new Set(pods.filter((pod) => known.has(componentOf(pod))).flatMap(({ spec }) => spec?.nodeName ?? []))]
}

/** Returns the subject of a mirror pod, which the kubelet names after the static pod and the node. */
export function staticPodOn(node: string, component: string): Subject {
  return { kind: 'Pod', namespace: 'kube-system', name: `${component}-${node}` }
}
