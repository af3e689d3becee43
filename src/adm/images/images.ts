/** Lists and pulls the images of a configuration (kubeadm config images). Each is a built-in component or comes from a registry. */
import type { Clock } from '../../base/clock.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { CriClient } from '../../kubelet/runtimes/cri/api/client.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import { nativeImage } from '../../manifests/images.js'
import type { ClusterConfiguration, NodeRegistration } from '../config/types.js'
import { socketPath } from '../machine/cri-socket.js'
import { imageOf } from '../manifests/manifests.js'

export function imagesOf(cluster: ClusterConfiguration): string[] {
  const addons = [...(cluster.proxy.disabled ? [] : ['kube-proxy']), ...(cluster.dns.disabled ? [] : ['coredns'])]
  // etcd needs no image, because members run the host's binary.
  return [...controlPlaneComponents.map((component) => imageOf(cluster, component)), ...addons.map(nativeImage)]
}

/** Returns whether the image names a built-in component, which needs no pull. */
export function isBuiltInImage(image: string): boolean {
  return image.startsWith('quorate/')
}

/** Throws QuorateError PullFailed, which names the image. */
export async function pullImages(
  images: readonly string[],
  criSocket: string,
  clock: Clock,
  pulled: (image: string) => void,
): Promise<void> {
  const client = new CriClient({ clock, runtimeSocket: socketPath(criSocket) })
  try {
    for (const image of images) {
      await client.pullImage(image).catch((error: unknown) => {
        throw new QuorateError('PullFailed', `cannot pull image ${image}: ${messageOf(error)}`, {
          remedy: 'Check that the container runtime is running (--cri-socket) and can reach the registry (--image-repository).',
          cause: error,
        })
      })
      pulled(image)
    }
  } finally {
    client.close()
  }
}

/** With the policy Always, pulls the images of an imageRepository again. The kubelet would keep using an outdated copy of a tag. */
export async function refreshImages(
  cluster: ClusterConfiguration,
  { imagePullPolicy, criSocket }: NodeRegistration,
  { clock, print }: { readonly clock: Clock; readonly print: (line: string) => void },
): Promise<void> {
  if (imagePullPolicy !== 'Always') return
  const images = imagesOf(cluster).filter((image) => !isBuiltInImage(image))
  await pullImages(images, criSocket, clock, (image) => print(`[preflight] Pulled ${image}`))
}
