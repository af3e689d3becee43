/** Images that are components of this package: the kubelet runs them without pulling anything. */
import { gitVersion } from '../api/version.js'

/** Another version of this package is another image, so that what runs it is replaced. A tag has no "+" (kubeadm's rule). */
export const nativeTag = gitVersion.replace('+', '_')

export function nativeImage(component: string): string {
  return `quorate/${component}:${nativeTag}`
}

/** The demo image that the nodes of `--runtime hosts` have from the start. No registry serves it, so a kubelet must never delete it. */
export const demoImage = 'localhost/quorate-demo:1'
