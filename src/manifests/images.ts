/** Images that are components of this package: the kubelet runs them without a container runtime. */
import { gitVersion } from '../api/version.js'

/** Another version of this package is another image, so that what runs it is replaced. A tag has no "+" (kubeadm's rule). */
export const nativeTag = gitVersion.replace('+', '_')

export function nativeImage(component: string): string {
  return `quorate/${component}:${nativeTag}`
}
