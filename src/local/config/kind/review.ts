import type { InputBudget } from '../../../base/input-budget.js'
import { inputBudget } from '../../../base/node/heap.js'
import type { Explanation, Impact } from '../../../component-base/ignored/ignored-settings.js'
import { type Capabilities, type Runtime, capabilitiesOf } from '../../capabilities.js'
import type { Arg } from '../layout/settings.js'
import type { KubeadmVersion } from './kubeadm-documents.js'

/** A field of a kind configuration, a flag or a variable that has no effect on the cluster. */
export interface IgnoredField extends Explanation {
  /** The path in the file, such as nodes[0].image. */
  readonly field: string
}

export interface ReviewOptions {
  /** Defaults to the version for the file's node image, or else for the Kubernetes version that the cluster runs. */
  readonly kubeadmVersion?: KubeadmVersion | undefined
  /** Whether a node image has decided that version. */
  readonly isPinned?: boolean
  /** Whether the cluster exists, and must start again with the file that created it. */
  readonly exists?: boolean
  readonly hasEngine?: boolean
  /** The flag or variable that has overruled the versions in the file. */
  readonly versionChosenWith?: string | undefined
  /** Whether the cluster has yet to be created. The mounts of an existing cluster contain its own files. */
  readonly isNew?: boolean
  /** Whether a cluster of local processes runs etcd on its control plane nodes. */
  readonly hasStackedEtcd?: boolean
  /** Whether etcd runs on hosts of its own, which kubeadm's configuration does not reach. */
  readonly hasExternalEtcd?: boolean
}

/** Collects the errors and the ignored fields of a kind configuration, so that all of them are reported together. */
export class Review {
  readonly runtime: Runtime
  readonly capabilities: Capabilities
  /** The version of the upstream release, if the cluster runs one. */
  readonly upstreamVersion: string | undefined
  /** The version of kubeadm's API that patches must have, if they name one. */
  readonly kubeadmVersion: KubeadmVersion
  /** Whether a node image has decided that version. Otherwise, the file may be written for a kind that still uses v1beta3. */
  readonly isPinned: boolean
  /** Whether the cluster exists, and must start again with the file that created it. */
  readonly exists: boolean
  /** Whether the nodes are containers of Docker or Podman, which then publishes their ports and binds their mounts. */
  readonly hasEngine: boolean
  readonly hasExternalEtcd: boolean
  /** Each patch is a YAML text of its own, and all of them share these limits. */
  readonly patchBudget: InputBudget = inputBudget('the kubeadmConfigPatches')
  readonly errors: string[] = []
  readonly ignored: IgnoredField[] = []
  /** The flags, feature gates, APIs and kubelet fields that a component acts on. */
  readonly applied = new Set<string>()
  /** The kubelet flags of each node, by its place in the file. */
  readonly kubeletArgs = new Map<string, readonly Arg[]>()
  /** The sources of mounts that must be created before the nodes start. */
  readonly missingDirectories = new Set<string>()

  constructor(
    runtime: Runtime,
    upstreamVersion?: string,
    { kubeadmVersion = 'v1beta4', isPinned = false, exists = false, hasEngine = false, hasExternalEtcd = false }: ReviewOptions = {},
  ) {
    this.runtime = runtime
    this.capabilities = capabilitiesOf[runtime]
    this.upstreamVersion = upstreamVersion
    this.kubeadmVersion = kubeadmVersion
    this.isPinned = isPinned
    this.exists = exists
    this.hasEngine = hasEngine
    this.hasExternalEtcd = hasExternalEtcd
  }

  /** Returns whether the component is upstream's, which validates its own settings. Only a lab runs upstream's kubelet. */
  isUpstream(component: string): boolean {
    return this.upstreamVersion !== undefined && (component !== 'kubelet' || this.capabilities.hosts)
  }

  /** Returns an empty list, so that a `flatMap` can drop the field. */
  reject(field: string, reason: string): [] {
    this.errors.push(`${field}: ${reason}`)
    return []
  }

  /** The command fails for a field whose absence changes a result, unless the user allows it. Returns an empty list, as `reject` does. */
  ignore(field: string, reason: string, impact: Impact): [] {
    if (!this.ignored.some((each) => each.field === field && each.reason === reason)) this.ignored.push({ field, reason, impact })
    return []
  }
}
