/** The command `rmi`. */
import type { Command } from 'commander'
import { QuorateError } from '../base/errors.js'
import { escapeLine } from '../base/terminal-text.js'
import { withExamples } from '../component-base/help-examples.js'
import type { CriClient } from '../kubelet/runtimes/cri/api/client.js'
import type { CriImage } from '../kubelet/runtimes/cri/api/types.js'
import { imagesInUse } from '../kubelet/runtimes/cri/image-store.js'
import { findImage, withRuntime } from './runtime.js'

export function addImageRemoval(crictl: Command): void {
  const rmi = crictl
    .command('rmi')
    .description('Remove images, each with all of its tags')
    .argument('[image...]', 'Names, IDs or ID prefixes')
    .option('-q, --prune', 'Remove all images that no container uses, except pinned and built-in ones')
    .action(removeImages)
  withExamples(rmi, [
    ['quorate crictl rmi busybox:1.36', 'Remove an image'],
    ['quorate crictl rmi --prune', 'Free the disk space of unused images'],
  ])
}

function removeImages(references: readonly string[], { prune }: { prune?: true }, command: Command): Promise<void> {
  const remedy = 'Either name the images, or pass --prune to remove all unused ones.'
  if (!prune && references.length === 0) throw new QuorateError('BadUsage', 'no image was specified', { remedy })
  if (prune && references.length > 0) throw new QuorateError('BadUsage', '--prune takes no image names', { remedy })
  return withRuntime(command, async (client) => {
    for (const reference of references) await removeImage(client, await findImage(client, reference))
    if (!prune) return
    const images = await client.listImages()
    const used = await imagesInUse(client)
    for (const image of images) if (!image.pinned && !used.has(image.id)) await removeImage(client, image)
  })
}

async function removeImage(client: CriClient, { id, repoTags = [] }: CriImage): Promise<void> {
  await client.removeImage(id)
  for (const name of repoTags.length > 0 ? repoTags : [id]) console.log(escapeLine(`Deleted: ${name}`))
}
