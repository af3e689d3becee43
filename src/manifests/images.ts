/** The image names of Quorate's components. The kubelet runs them without pulling anything. */
import { gitVersion } from '../api/version.js'

/** The tag changes with Quorate's version, so an upgrade replaces the pods. As in kubeadm, "_" replaces "+". */
export const nativeTag = gitVersion.replace('+', '_')

export function nativeImage(component: string): string {
  return `quorate/${component}:${nativeTag}`
}

/** The demo image that the nodes of `--runtime hosts` have from the start. No registry serves it, so a kubelet must never delete it. */
export const demoImage = 'localhost/quorate-demo:1'
