/** Nodes have no image. The upstream distribution takes the Kubernetes version from an image's tag. */
import { kubernetesVersion } from '../../../api/version.js'
import { changesResult } from '../../../component-base/ignored/ignored-settings.js'
import { imageVersion, satisfies } from '../../upstream/version.js'
import type { KindConfig } from './config-file.js'
import { type KubeadmVersion, kubeadmVersionFor } from './kubeadm-documents.js'
import type { PatchField } from './patches.js'
import type { IgnoredField } from './review.js'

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

/** Returns the versions that the nodes' images and the patches of a file pin, but that the cluster does not run. */
export function unmetPins(
  { nodes = [] }: KindConfig,
  clusterFields: readonly PatchField[],
  upstreamVersion: string | undefined,
  chosenWith: string | undefined,
): IgnoredField[] {
  const ofImages = nodes.flatMap(({ image }, index) =>
    image ? unmetPin(`nodes[${index}].image`, imageVersion(image), upstreamVersion, chosenWith) : [],
  )
  const ofPatches = clusterFields.flatMap(({ path, value, field }) =>
    path === 'kubernetesVersion' && value ? unmetPin(field, String(value).replace(/^(?=\d)/, 'v'), upstreamVersion, chosenWith) : [],
  )
  return [...ofImages, ...ofPatches]
}

/**
 * Returns the field unless the cluster runs the pinned version, which is undefined for an image whose tag is not a version. `chosenWith`
 * is the flag or variable that has overruled the pin.
 */
export function unmetPin(
  field: string,
  pinned: string | undefined,
  upstreamVersion: string | undefined,
  chosenWith: string | undefined,
): IgnoredField[] {
  const running = upstreamVersion ?? kubernetesVersion
  if (pinned !== undefined && satisfies(running, pinned)) return []
  const actual = `the cluster runs Kubernetes ${running}${upstreamVersion ? '' : " (Quorate's components)"}`
  const reason = pinned === undefined ? `its tag is not a Kubernetes version, and ${actual}` : `${actual}, not ${pinned}`
  if (chosenWith) return [{ field, reason, impact: { chosenWith } }]
  const choices = 'Choose the components with --kubernetes-version, --kubernetes-dir or --distribution quorate'
  return [{ field, reason: `${reason}. ${choices}`, impact: changesResult }]
}
