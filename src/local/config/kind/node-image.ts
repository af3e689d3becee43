/** Nodes have no image. The upstream distribution takes the Kubernetes version from an image's tag. */
import { kubernetesVersion } from '../../../api/version.js'
import { useUpstream } from '../../../base/use-upstream.js'
import { imageVersion, satisfies } from '../../upstream/version.js'
import type { KindConfig } from './config-file.js'
import { type KubeadmVersion, kubeadmVersionFor } from './kubeadm-documents.js'

/** Returns the image that decides the cluster's version, which is that of a control plane node if one has an image. */
export function firstImage({ nodes = [] }: KindConfig): string | undefined {
  const withImage = nodes.filter(({ image }) => image)
  return (withImage.find(({ role }) => role !== 'worker') ?? withImage[0])?.image
}

/** A file's patches were written for the version of its image, even if the cluster runs another one. */
export function kubeadmVersionOfImage(image: string | undefined): KubeadmVersion | undefined {
  const version = image && imageVersion(image)
  return version ? kubeadmVersionFor(version) : undefined
}

/** Returns why an image is not honored, or undefined if the cluster runs the upstream version that it names. */
export function imageWarning(image: string, upstreamVersion: string | undefined): string | undefined {
  if (upstreamVersion === undefined) return `Quorate's components are always Kubernetes ${kubernetesVersion}. ${useUpstream()}`
  const version = imageVersion(image)
  if (version === undefined) return `its tag is not a Kubernetes version, and the cluster runs ${upstreamVersion}`
  return satisfies(upstreamVersion, version) ? undefined : `the cluster runs Kubernetes ${upstreamVersion}, not ${version}`
}
