/** Names that the controller, a driver's attacher and the kubelet agree on. */
import { sha256 } from '../../pki/digest.js'

/** Returns the name of the VolumeAttachment for a CSI volume on a node. */
export function attachmentName(volumeHandle: string, driver: string, nodeName: string): string {
  return `csi-${sha256(volumeHandle + driver + nodeName)}`
}

/** Returns whether `attachmentName` may have generated the name. */
export function isAttachmentName(name: string): boolean {
  return /^csi-[0-9a-f]{64}$/.test(name)
}
