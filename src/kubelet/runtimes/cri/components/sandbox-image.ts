/** The runtime's sandbox (pause) image, which is also the root file system of Quorate's components. */
import { messageOf } from '../../../../base/errors.js'
import type { Logger } from '../../../../base/logger.js'
import { warning } from '../../../../base/warning.js'
import { RuntimeError } from '../../../runtime.js'
import type { CriClient } from '../api/client.js'
import type { CriImage } from '../api/types.js'

/** Returns the image of a running sandbox without its user, because a component runs as root unless its pod specifies another user. */
export async function rootImageOf(client: CriClient, sandboxId: string): Promise<CriImage> {
  const name = (await client.imageOfSandbox(sandboxId)) ?? (await client.sandboxImage())
  // Runtimes pin their sandbox image, so that the kubelet does not delete it.
  const image = (name ? await client.imageStatus(name) : undefined) ?? (await client.listImages()).find(({ pinned }) => pinned)
  if (!image) throw new RuntimeError('CreateContainerError', 'the container runtime does not report its sandbox image')
  return { id: image.id }
}

/** The errors of containerd and cri-dockerd. */
const pullFailure = /(?:failed to get sandbox image|failed pulling image) "([^"]+)"/

/** Runs a sandbox. If the runtime cannot pull the sandbox image, it imports a built-in one and tries again. */
export async function withSandboxImage<T>(run: () => Promise<T>, importImage: (name: string) => Promise<void>, logger: Logger): Promise<T> {
  try {
    return await run()
  } catch (error) {
    const [, image] = pullFailure.exec(messageOf(error)) ?? []
    if (image === undefined) throw error
    logger.warn(
      warning("Importing Quorate's built-in pause image because the sandbox image cannot be pulled", {
        changesNoResult: 'a sandbox image only holds the namespaces of its pod',
      }),
      { image, error: messageOf(error) },
    )
    await importImage(image).catch((cause: unknown) => {
      logger.error('Failed to import the built-in pause image', { error: messageOf(cause) })
      throw error
    })
    return run()
  }
}

/** Lets pods that start together share one import. Concurrent imports wait for each other's locks in containerd, for seconds each. */
export function sharedImport(importImage: (name: string) => Promise<void>): (name: string) => Promise<void> {
  let running: Promise<void> | undefined
  return (name) => {
    running ??= importImage(name).finally(() => {
      running = undefined
    })
    return running
  }
}
