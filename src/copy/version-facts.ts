/** The facts that decide whether a cluster works with another version of Kubernetes, and that the objects of its copy no longer show. */
import type { KubeObject } from '../api/object.js'
import type { Container } from '../api/types/core-v1.js'
import { podSpecOf } from './seed/templates.js'

export interface VersionFacts {
  /** The version that a live API server reports. */
  readonly serverVersion?: string | undefined
  /** The uses of the APIs that the target version does not serve. */
  readonly apiUses: readonly ApiUse[]
  /** Undefined unless a live API server's metric of them was read. */
  readonly requestedApis?: readonly RequestedApi[] | undefined
  readonly settings: readonly ComponentSettings[]
  readonly kubeletConfigs: readonly KubeletConfigFacts[]
  readonly ranges: readonly DeclaredRange[]
  /** The custom resources that name the node label `masterLabel` outside of tolerations. */
  readonly masterLabelUsers: readonly Named[]
  /** The kinds that were searched for removed APIs. Undefined for a live cluster, of which all kinds that matter are requested. */
  readonly searchedKinds: readonly string[] | undefined
  readonly hasManagedFields: boolean
  readonly hasHelmReleases: boolean
  /** The sentences about the objects that could not be searched. */
  readonly unread: readonly string[]
}

export interface Named {
  /** For example, "Deployment shop/web". */
  readonly subject: string
  readonly namespace?: string | undefined
}

export interface ApiUse extends Named {
  readonly apiVersion: string
  readonly kind: string
  /** With `export`, the object was only read in that version. */
  readonly evidence: 'manifest' | 'helm-release' | 'managed-fields' | 'last-applied' | 'export'
  /** The file of a manifest, the name of a release, or the field manager. */
  readonly client?: string | undefined
}

/** A deprecated API that one API server has served since it started. */
export interface RequestedApi {
  readonly apiVersion: string
  readonly resource: string
  /** Undefined if discovery does not list the resource. */
  readonly kind: string | undefined
  /** The minor version in which that server expects the removal. */
  readonly plannedRemoval: number | undefined
  /** True if it is the resource's preferred version, which the garbage collector and Quorate itself request. */
  readonly isPreferred: boolean
}

export interface ComponentSettings {
  readonly component: string
  /** The node whose annotation shows these settings. */
  readonly node?: string | undefined
  /** The names of its flags, without their values. */
  readonly flags: readonly string[]
  /** The flags that are set to false. */
  readonly disabledFlags: readonly string[]
  readonly gates: readonly (readonly [name: string, isEnabled: boolean])[]
  readonly admissionPlugins: readonly string[]
}

export interface KubeletConfigFacts {
  /** Undefined for the ConfigMap that the cluster's kubelets share. */
  readonly node: string | undefined
  /** For example, "the kubelet's /configz" or "ConfigMap kube-system/kubelet-config". */
  readonly origin: string
  readonly failCgroupV1?: boolean | undefined
  readonly eventRecordQPS?: number | undefined
  readonly cgroupDriver?: string | undefined
  readonly featureGates: Readonly<Record<string, boolean>>
  /** The top-level keys that are set. A running kubelet also reports the keys that have their default values. */
  readonly fields: readonly string[]
  /** The value of the kubelet's metric kubelet_cgroup_version. */
  readonly cgroupVersion?: 1 | 2 | undefined
}

export interface DeclaredRange extends Named {
  /** The supported versions of Kubernetes, in the syntax of a chart's kubeVersion. */
  readonly range: string
  /** The field or annotation that declares the range. */
  readonly origin: string
  /** The version of a chart or an operator. A workload has it in its image. */
  readonly version?: string | undefined
}

const controlPlaneComponents = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler']

/** Returns the last part of an image's repository without an architecture, and its tag. */
export function imageParts(image = ''): { readonly name: string; readonly tag: string | undefined } {
  const [reference = ''] = image.split('@')
  const [name = '', tag] = reference.slice(reference.lastIndexOf('/') + 1).split(':')
  return { name: name.replace(/-(?:amd64|arm64|arm|ppc64le|s390x)$/, ''), tag }
}

/** Returns the containers of a decoded pod or workload that run kube-proxy or this cluster's own control plane. */
export function componentsIn(object: KubeObject): { readonly component: string; readonly container: Container }[] {
  // The control planes of hosted and virtual clusters run in other namespaces.
  const isSystemPod = object.kind === 'Pod' && object.metadata.namespace === 'kube-system'
  return (podSpecOf(object)?.containers ?? []).flatMap((container) => {
    const names = [imageParts(container.image).name, ...(isSystemPod ? [container.name] : [])]
    const isOwn = (name: string): boolean =>
      isSystemPod && controlPlaneComponents.includes(name) && !!object.metadata.name?.startsWith(name)
    const component = names.find((name) => name === 'kube-proxy' || isOwn(name))
    return component ? { component, container } : []
  })
}
