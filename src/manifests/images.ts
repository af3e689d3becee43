/** The image names of Quorate's components. The kubelet runs them without pulling anything. */
import { releaseVersion } from '../api/version.js'

/**
 * The tag changes with Quorate's version, so an upgrade replaces the pods. As in kubeadm, "_" replaces "+". It has no build ID, because
 * an upstream lab imports images by this name, and a node that another build adds must have those that the DaemonSets use.
 */
export const nativeTag = releaseVersion.replace('+', '_')

export function nativeImage(component: string): string {
  return `quorate/${component}:${nativeTag}`
}

/** The demo image that the nodes of `--runtime hosts` have from the start. No registry serves it, so a kubelet must never delete it. */
export const demoImage = 'localhost/quorate-demo:1'
