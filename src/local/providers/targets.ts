/** The targets of commands that both providers know, and their error for an unknown one. */
import { QuorateError } from '../../base/errors.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import type { StoreKind } from '../home/cluster-state.js'

/** Returns the components that each control plane node runs. */
export function componentNames({ store }: { readonly store: StoreKind }): string[] {
  return [...controlPlaneComponents, ...(store === 'stacked' ? ['etcd'] : [])]
}

interface ValidTargets {
  readonly nodes: readonly string[]
  readonly components: readonly string[]
  /** A node that runs these components. */
  readonly exampleNode: string | undefined
  readonly processes: readonly string[]
  readonly notes?: readonly string[]
}

export function targetUnknown(cluster: string, text: string, valid: ValidTargets): QuorateError {
  const { nodes, components, exampleNode, processes, notes = [] } = valid
  return new QuorateError('TargetUnknown', `cluster "${cluster}" has no node, component or process named ${JSON.stringify(text)}`, {
    remedy: [
      'Specify one of these targets:',
      `  Nodes: ${nodes.join(', ')}`,
      `  Components: ${components.join(', ')} (with a node, as in ${components[0]}/${exampleNode})`,
      `  Processes: ${processes.join(', ')}`,
      ...notes,
    ].join('\n'),
  })
}
