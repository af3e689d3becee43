/** Recognizes simulated nodes and pods by their API objects, and holds the advice that every message about them shares. */
import { joinHostPort } from '../base/host-port.js'
import type { Node, Pod } from './types/core-v1.js'
import { kwokNodeAnnotation } from './well-known.js'

/** The flag of kube-apiserver, the kubelet and the fleet that `quorate up --permissive` sets, and the readiness check that reveals it. */
export const permissiveSimulation = 'permissive-simulation'

/** The addresses of LoadBalancer Services in a simulated cluster. Nothing listens on them. */
export const simulatedLoadBalancerCidr = '172.19.0.0/16'

/** The next step for a user who expected a simulated container to run code. */
export const realContainersAdvice =
  'To run real containers, create the cluster with "quorate up --driver docker" (or --runtime cri on Linux).'

/** The next steps for a user whose installation is blocked by a simulated pod. */
export const blockedBySimulationAdvice =
  'Alternatively, create the cluster with "quorate up --driver docker" (or --runtime cri on Linux) to run real containers, or with "quorate up --permissive" to skip this check.'

/** Returns whether a message from the API server attributes a failed call to the simulation. */
export function blamesSimulation(message: string): boolean {
  return /Pod \S+ is simulated|all nodes are simulated/.test(message)
}

/** Returns the error message for a connection to a port of the user's machine that is not open to a simulated cluster. */
export function closedPortMessage(
  { host, port, trustsCaBundles }: { readonly host: string; readonly port: number; readonly trustsCaBundles: boolean },
  howToOpen: string,
): string {
  const why = trustsCaBundles ? 'and has no server that a caBundle verifies' : 'which is closed to a copy and to a restore without --trust'
  return `${joinHostPort(host, port)} is a port of your machine, ${why}. To let the cluster reach any program on that port, ${howToOpen}`
}

/** Returns the address in a message that includes `closedPortMessage`, or undefined for any other message. */
export function closedPortIn(message: string): string | undefined {
  return /(\S+:\d+) is a port of your machine/.exec(message)?.[1]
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

/** Returns whether an address belongs to a kwok node or to one of its pods. A real host may have it too, so it must not be dialed. */
export function isKwokAddress(host: string, nodes: readonly Node[], pods: () => readonly Pod[]): boolean {
  const simulated = nodes.filter(isKwokNode)
  if (simulated.length === 0) return false
  if (simulated.some(({ status }) => status?.addresses?.some(({ address }) => address === host))) return true
  const owners = pods().filter(({ status }) => status?.podIP === host || status?.podIPs?.some(({ ip }) => ip === host))
  return owners.some(({ spec }) => simulated.some(({ metadata }) => metadata.name === spec?.nodeName))
}
