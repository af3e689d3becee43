import { imageNameError, listedName } from '../../kubelet/runtimes/cri/image-name.js'

/** Returns the name that containerd gives to a tag on import, or undefined if the reference is invalid or has a digest. */
export function importedName(reference: string): string | undefined {
  if (reference.includes('@') || imageNameError(reference)) return undefined
  return listedName(reference.replace(/^index\.docker\.io\//, 'docker.io/').replace(/^docker\.io\/(?=[^/]+$)/, ''))
}
