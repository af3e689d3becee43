/** Recognizes simulated nodes and pods by their API objects, and holds the advice that every message about them shares. */
import type { Node, Pod } from './types/core-v1.js'
import { kwokNodeAnnotation } from './well-known.js'

/** The flag of kube-apiserver, the kubelet and the fleet that `quorate up --permissive` sets, and the readiness check that reveals it. */
export const permissiveSimulation = 'permissive-simulation'

/** The next step for a user who expected a simulated container to run code. */
export const realContainersAdvice = 'To run real containers, create the cluster with "quorate up --runtime cri".'

/** The next steps for a user whose installation is blocked by a simulated pod. */
export const blockedBySimulationAdvice =
  'Alternatively, create the cluster with "quorate up --runtime cri" to run real containers, or with "quorate up --permissive" to skip this check.'

/** Returns whether a message from the API server attributes a failed call to the simulation. */
export function blamesSimulation(message: string): boolean {
  return /Pod \S+ is simulated|all nodes are simulated/.test(message)
}

/** Returns whether a node simulates workloads. The native runtime runs only Quorate's own components, and simulates all other pods. */
export function isSimulatedNode(node: Node): boolean {
  return /^(sim|native):/.test(node.status?.nodeInfo?.containerRuntimeVersion ?? '') || isKwokNode(node)
}

/** Returns whether a Node has kwok's annotation, which asks the fleet to simulate it. */
export function isKwokNode({ metadata }: Node): boolean {
  return metadata.annotations?.[kwokNodeAnnotation] === 'fake'
}

/** Returns whether a pod is simulated. `node` is the pod's node, which decides until the pod has a container, or if it is a kwok node. */
export function isSimulatedPod({ status }: Pod, node: Node | undefined): boolean {
  if (node && isKwokNode(node)) return true
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])]
  const id = containers.find(({ containerID }) => containerID)?.containerID
  return id === undefined ? node !== undefined && isSimulatedNode(node) : id.startsWith('sim://')
}
