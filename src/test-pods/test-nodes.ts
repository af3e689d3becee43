/** Chooses the nodes and the image for test pods. */
import { isReady } from '../api/conditions.js'
import { isSimulatedNode } from '../api/simulation.js'
import type { Node } from '../api/types/core-v1.js'
import { controlPlaneLabel, notReadyTaint, osLabel } from '../api/well-known.js'
import { demoImage } from '../manifests/images.js'

/** The ways in which a node runs pods, the most realistic first. */
const runtimes = ['containers', 'processes', 'simulated'] as const
export type PodRuntime = (typeof runtimes)[number]

export interface TestNodes {
  readonly runtime: PodRuntime
  /** The nodes with that runtime that accept test pods, with control plane nodes last. There may be none. */
  readonly nodes: readonly Node[]
}

/** Kubernetes' own tests use this image. Its registry needs no login, and has it for all common architectures. */
export const publicImage = 'registry.k8s.io/e2e-test-images/busybox:1.36.1-1'

/** Returns the nodes with the most realistic runtime in the cluster, even if none of them is usable: a simulation cannot stand in. */
export function testNodesOf(all: readonly Node[]): TestNodes {
  const runtime = runtimes.find((each) => all.some((node) => runtimeOf(node) === each)) ?? 'containers'
  const nodes = all.filter((node) => runtimeOf(node) === runtime && acceptsTestPods(node))
  return { runtime, nodes: nodes.toSorted((a, b) => Number(isReserved(a)) - Number(isReserved(b))) }
}

/** Returns whether the node has a taint that keeps ordinary pods off it. */
export const isReserved = (node: Node): boolean => barriersOf(node).length > 0

/** Returns the demo image if every node has it, because that needs no registry. */
export function defaultImage(nodes: readonly Node[]): string {
  const hasDemo = ({ status }: Node) => status?.images?.some(({ names }) => names?.includes(demoImage))
  return nodes.length > 0 && nodes.every(hasDemo) ? demoImage : publicImage
}

export function runtimeOf(node: Node): PodRuntime {
  if (isSimulatedNode(node)) return 'simulated'
  return node.status?.nodeInfo?.containerRuntimeVersion?.startsWith('process:') ? 'processes' : 'containers'
}

function acceptsTestPods(node: Node): boolean {
  const hasShell = runtimeOf(node) === 'simulated' || node.metadata.labels?.[osLabel] !== 'windows'
  return isReady(node) && hasShell && !node.spec?.unschedulable && barriersOf(node).every(({ key }) => key === controlPlaneLabel)
}

/** Every pod tolerates the NoExecute taint of a node that is not Ready, which stays for some seconds after the node becomes Ready. */
const barriersOf = ({ spec }: Node) =>
  (spec?.taints ?? []).filter(({ key, effect }) => effect !== 'PreferNoSchedule' && !(key === notReadyTaint && effect === 'NoExecute'))
