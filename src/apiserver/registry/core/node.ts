import { cloneJson } from '../../../api/clone-json.js'
import type { Node } from '../../../api/types/core-v1.js'
import type { Strategy } from '../strategy.js'

/** Drops the fields of dynamic kubelet configuration, a removed feature. Only Nodes that already have them keep them. */
function dropConfigSource({ spec, status }: Node): void {
  delete spec?.configSource
  delete status?.config
}

/** A new Node keeps its status, because a kubelet registers with it. */
export const nodeStrategy: Strategy<Node> = {
  resource: { group: '', resource: 'nodes' },
  generation: 'none',
  keepsStatusOnCreate: true,
  isDefaultedTwice: true,
  // Kept under upstream's historical name.
  storagePrefix: 'minions',
  prepareForCreate: dropConfigSource,
  prepareForUpdate(node, old) {
    node.status = cloneJson(old.status ?? {})
    if (!old.spec?.configSource) dropConfigSource(node)
  },
  prepareForStatusUpdate(node, old) {
    if (!old.status?.config) delete node.status?.config
  },
  selectableFields: {
    'spec.unschedulable': (node) => String(node.spec?.unschedulable ?? false),
  },
}
