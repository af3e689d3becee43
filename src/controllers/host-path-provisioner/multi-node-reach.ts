/** Decides which nodes can use a ReadWriteMany or ReadOnlyMany volume whose directory is not on a shared file system. */
import { isSimulatedNode } from '../../api/simulation.js'
import { hasStandIn } from '../../api/stand-ins.js'
import type { Node } from '../../api/types/core-v1.js'
import type { StorageClass } from '../../api/types/storage-v1.js'
import { minikubeProvisioner } from './objects.js'

export type Reach = 'allNodes' | 'oneNode' | 'unsupported'

/** Simulated pods have no data, so all of them can share a volume. Pods on several real nodes cannot. */
export function multiNodeReach(storageClass: StorageClass, nodes: readonly Node[]): Reach {
  // A copy of a cluster must not tolerate more failures than the directories of its source.
  if (hasStandIn(storageClass)) return 'oneNode'
  const realNodes = nodes.filter((node) => !isSimulatedNode(node)).length
  if (realNodes === 0) return 'allNodes'
  // minikube binds such a PVC, and a class with a path asks for a directory of one node.
  const isExpected = storageClass.provisioner === minikubeProvisioner || storageClass.parameters?.path !== undefined
  return realNodes === 1 || isExpected ? 'oneNode' : 'unsupported'
}
