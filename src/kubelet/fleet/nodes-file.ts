/** Parses the file that lists a fleet's nodes. */
import type { Shape } from '../../api/codec/config-shape.js'
import { parseShapedFile } from '../../api/codec/yaml/shaped-file.js'
import { isThreshold } from '../nodes/allocatable.js'
import type { FleetNode, KwokPower } from './fleet-node.js'
import type { Logger } from '../../base/logger.js'

export const nodeShape: Shape = {
  fields: {
    name: 'string',
    ip: 'string',
    labels: { map: 'string' },
    annotations: { map: 'string' },
    taints: { list: { fields: { key: 'string', value: 'string', effect: 'string', timeAdded: 'string' } } },
    capacity: { map: 'any' },
    allocatable: { map: 'any' },
    allowedUnsafeSysctls: { list: 'string' },
    evictionHard: { fields: { 'memory.available': 'string' } },
    unschedulable: 'boolean',
    stopped: 'boolean',
  },
}

/** Returns the error for the first node with an invalid eviction threshold, if any. */
export function thresholdError(nodes: readonly FleetNode[]): string | undefined {
  const node = nodes.find(({ evictionHard }) => !isThreshold(evictionHard?.['memory.available'] ?? '0'))
  return node && `evictionHard of node ${node.name} is invalid. Specify a quantity such as 500Mi, or a percentage such as 10%.`
}

const kwokShape: Shape = { fields: { name: 'string', uid: 'string', state: 'string' } }

export interface NodesFile {
  readonly nodes: readonly FleetNode[]
  /** The Nodes with kwok's annotation that are killed or paused. */
  readonly kwokNodes: readonly KwokPower[]
}

/** Throws if the text is not a valid list of nodes. A node without its misspelled taints would run other pods, so no field is ignored. */
export function parseFleetNodes(text: string, file: string, logger: Logger): NodesFile {
  const { nodes, kwokNodes } = parseShapedFile(text, file, {
    shape: { fields: { nodes: { list: nodeShape }, kwokNodes: { list: kwokShape } } },
    logger,
    onUnknown(paths) {
      if (paths.length > 0) throw new Error(`${file}: these fields are unknown: ${paths.join(', ')}. Correct or remove them.`)
    },
  })
  if (!Array.isArray(nodes) || !nodes.every((node) => typeof (node as FleetNode)?.name === 'string'))
    throw new Error(`${file}: a "nodes" list is required, and each entry must have a name`)
  const invalid = thresholdError(nodes as FleetNode[])
  if (invalid) throw new Error(`${file}: ${invalid}`)
  const halted = (kwokNodes ?? []) as KwokPower[]
  if (!halted.every((node) => node?.name && node.uid && (node.state === 'killed' || node.state === 'paused')))
    throw new Error(`${file}: each entry of "kwokNodes" must have a name, a uid, and the state "killed" or "paused"`)
  return { nodes: nodes as FleetNode[], kwokNodes: halted }
}
