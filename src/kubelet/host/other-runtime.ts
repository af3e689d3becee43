/** The contract between the kubelet and the runtime of its ordinary pods: a CRI runtime (cri-node.ts) or host processes (process-node.ts). */
import type { Metrics } from '../../base/metrics.js'
import type { Client } from '../../client/client.js'
import type { Kubelet } from '../kubelet.js'
import type { PodStarts } from '../metrics/pod-starts.js'
import type { NodeDescription } from '../nodes/node-object.js'
import type { Runtime } from '../runtime.js'
import type { HostedDeps } from '../../client/hosted.js'
import type { NodeFeatures, NodeFeaturesOptions } from './node-features.js'
import type { KubeletConfiguration } from '../configuration/kubelet-fields.js'

/** The runtime of all pods that are not Quorate components, with the node services that those pods need. */
export interface OtherRuntime {
  readonly runtime: Runtime
  readonly node: NodeDescription
  /** Present only when the node has the host to itself. */
  readonly features?: NodeFeatures
  start(kubelet: Kubelet, runtime: Runtime): void
  /** Removes the containers and files that belong to none of the known pods. */
  sweep(known: ReadonlySet<string>): Promise<void>
  /** Present only for a CRI runtime. */
  killDns?(): Promise<void>
  stop(how?: { crash?: boolean }): Promise<void>
}

export interface OtherRuntimeOptions {
  readonly configuration: KubeletConfiguration
  readonly rootDir: string
  /** The description of the node before the runtime adds to it. */
  readonly description: NodeDescription
  readonly client: Client
  readonly deps: HostedDeps
  readonly metrics: Metrics
  readonly starts: PodStarts
  readonly cannotHonor: NodeFeaturesOptions['cannotHonor']
}
