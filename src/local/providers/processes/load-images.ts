/** `quorate load` imports images into the containerd of a cluster's real node, without a registry. */
import { join, resolve } from 'node:path'
import { QuorateError } from '../../../base/errors.js'
import { commandOn, type LocalContext } from '../../context.js'
import { clusterPaths } from '../../home/paths.js'
import { checkedImport } from '../../images/checked-import.js'
import { admitOtherArchitectures } from '../../images/other-architectures.js'
import { socketNames } from '../../linux/container-host/config.js'
import { importImages } from '../../linux/container-host/ctr.js'
import { imageArchitecture } from '../../linux/container-host/image-archive.js'
import { checkNotPaused } from './pause.js'
import { openProcessCluster } from './process-cluster.js'

/** The returned function takes an archive of `docker save` or in the OCI layout, or "-" for standard input. */
export function realNodeLoader(context: LocalContext, name: string): (archive: string) => Promise<string[]> {
  const socket = containerdSocket(context, name)
  const directory = resolve(clusterPaths(context.home, name).dir)
  return (archive) =>
    checkedImport(archive, directory, async (copy) => importImages(socket, copy, await admitOtherArchitectures(copy, imageArchitecture)))
}

/** Throws QuorateError if the cluster has no running containerd. */
function containerdSocket(context: LocalContext, name: string): string {
  const cluster = openProcessCluster(context, name)
  const { state, paths, processes } = cluster
  const node = state.realNode
  if (node?.runtime !== 'cri')
    throw new QuorateError('BadUsage', `cannot load images: cluster "${name}" has no node that runs containers`, {
      remedy: 'Run `quorate up NAME --driver docker` (or --runtime cri on Linux) to create a cluster that has one.',
    })
  if (!processes.running(node.name))
    throw new QuorateError('NotRunning', `${node.name} is not running`, {
      remedy: `Start it with \`${commandOn(name, `start ${node.name}`)}\`.`,
    })
  checkNotPaused(cluster, node.name)
  return join(paths.node(node.name), 'run', socketNames.containerd)
}
