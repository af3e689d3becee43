/** What a configuration's control plane runs (kubeadm config images): components of this package, or images of a registry. */
import type { Clock } from '../../base/clock.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { CriClient } from '../../kubelet/runtimes/cri/api/client.js'
import { controlPlaneComponents } from '../../manifests/control-plane.js'
import { nativeImage } from '../../manifests/images.js'
import type { ClusterConfiguration } from '../config/types.js'
import { socketPath } from '../machine/cri-socket.js'
import { imageOf } from '../manifests/manifests.js'

export function imagesOf(cluster: ClusterConfiguration): string[] {
  const addons = [...(cluster.proxy.disabled ? [] : ['kube-proxy']), ...(cluster.dns.disabled ? [] : ['coredns'])]
  // Members of etcd are the program of each machine.
  return [...controlPlaneComponents.map((component) => imageOf(cluster, component)), ...addons.map(nativeImage)]
}

/** Whether the kubelet runs it without a container runtime's help. */
export function isInPackage(image: string): boolean {
  return image.startsWith('quorate/')
}

/** Throws QuorateError PullFailed with the image that could not be had. */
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
