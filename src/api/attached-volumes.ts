/** The parts of a Node through which its kubelet and the attach-detach controller cooperate. */

/** A kubelet sets this annotation to leave attaching to the controller. */
export const managedAttachAnnotation = 'volumes.kubernetes.io/controller-managed-attach-detach'

/** Returns the name of a CSI volume in a node's status.volumesAttached and status.volumesInUse. */
export function uniqueVolumeName(driver: string, volumeHandle: string): string {
  return `kubernetes.io/csi/${driver}^${volumeHandle}`
}

/** Returns the driver in a result of `uniqueVolumeName`, or undefined for any other name. */
export function driverOfVolumeName(name: string): string | undefined {
  return /^kubernetes\.io\/csi\/([^^]+)\^/.exec(name)?.[1]
}
