/** `quorate load` imports images into the containerd of a cluster's real node, without a registry. */
import { join } from 'node:path'
import { QuorateError } from '../../../base/errors.js'
import { commandOn, type LocalContext } from '../../context.js'
import type { ImageNode } from '../../images/image-node.js'
import { socketNames } from '../../linux/container-host/config.js'
import { importImages, runCtr } from '../../linux/container-host/ctr.js'
import { imageArchitecture } from '../../linux/container-host/image-archive.js'
import { checkNotPaused } from './pause.js'
import { openProcessCluster } from './process-cluster.js'
import { nodeNames } from './state.js'
import { nodeUnknown } from './targets.js'

/** Returns the only node that runs containers. Throws QuorateError if it is not running, or if `wanted` omits it. */
export function realImageNode(context: LocalContext, name: string, wanted?: readonly string[]): ImageNode {
  const cluster = openProcessCluster(context, name)
  const { state, paths, processes } = cluster
  const node = state.realNode
  if (node?.runtime !== 'cri')
    throw new QuorateError('BadUsage', `cannot load images: cluster "${name}" has no node that runs containers`, {
      remedy: 'Run `quorate up NAME --driver docker` (or --runtime cri on Linux) to create a cluster that has one.',
    })
  const unknown = wanted?.find((each) => !nodeNames(state).includes(each))
  if (unknown !== undefined) throw nodeUnknown(state, unknown)
  if (wanted && !wanted.includes(node.name))
    throw new QuorateError('BadUsage', `cannot load images into ${wanted.join(', ')}: only ${node.name} runs containers`, {
      remedy: `Specify ${node.name}, or omit --nodes.`,
    })
  if (!processes.running(node.name))
    throw new QuorateError('NotRunning', `${node.name} is not running`, {
      remedy: `Start it with \`${commandOn(name, `start ${node.name}`)}\`.`,
    })
  checkNotPaused(cluster, node.name)
  const socket = join(paths.node(node.name), 'run', socketNames.containerd)
  return {
    name: node.name,
    architecture: imageArchitecture,
    ctr: (args) => runCtr(socket, args),
    importArchive: (archive, architecture) => importImages(socket, archive, architecture),
  }
}
