/** `quorate load`: images into the containerd of a cluster's real node, without a registry. */
import { join, resolve } from 'node:path'
import { messageOf, QuorateError } from '../../../base/errors.js'
import { socketNames } from '../../linux/container-host/config.js'
import { importImages } from '../../linux/container-host/ctr.js'
import { commandOn, type LocalContext, openCluster } from '../../context.js'
import { checkNotPaused } from './pause.js'

/** `archive`: of `docker save` or of the OCI layout; "-": standard input. Resolves with the names of the images. */
export async function loadImages(context: LocalContext, name: string, archive: string): Promise<string[]> {
  const socket = containerdSocket(context, name)
  return checkedImport(archive, () => importImages(socket, archive === '-' ? '-' : resolve(archive)))
}

/** Throws QuorateError if the cluster has no running containerd. */
export function containerdSocket(context: LocalContext, name: string): string {
  const cluster = openCluster(context, name)
  const { state, paths, processes } = cluster
  const node = state.realNode
  if (node?.runtime !== 'cri')
    throw new QuorateError('BadUsage', `cannot load images: cluster "${name}" has no node that runs containers`, {
      remedy: 'Run `quorate up NAME --runtime cri` to create a cluster that has one.',
    })
  if (!processes.running(node.name))
    throw new QuorateError('NotRunning', `${node.name} is not running`, {
      remedy: `Start it with \`${commandOn(name, `start ${node.name}`)}\`.`,
    })
  checkNotPaused(cluster, node.name)
  return join(paths.node(node.name), 'run', socketNames.containerd)
}

/** Runs an import, and throws QuorateError if it fails or finds no named image. */
export async function checkedImport(archive: string, runImport: () => Promise<string[]>): Promise<string[]> {
  const images = await runImport().catch((error: unknown) => {
    throw new QuorateError('LoadFailed', `cannot load images from ${archive}: ${messageOf(error)}`, {
      remedy: "Specify an archive created by `docker save`, with images for this machine's architecture.",
    })
  })
  if (images.length === 0)
    throw new QuorateError('LoadFailed', `cannot load images from ${archive}: the archive contains no named image`, {
      remedy: 'Save the image by name instead of by ID, as in `docker save app:dev`.',
    })
  return images
}
