/** Descriptions that several types share. Each must be true for every type that uses it. */

/** The fields that every condition has. */
export const condition = {
  type: 'Name of the condition, in CamelCase.',
  status: 'Status of the condition: True, False or Unknown.',
  lastTransitionTime: 'Time when the status of the condition last changed.',
  reason: 'Machine-readable reason for the status of the condition, in CamelCase.',
  message: 'Human-readable explanation of the condition. May be empty.',
}

export const selector = 'An empty selector matches everything, and an omitted selector matches nothing.'
export const optional = 'Whether the pod can start when the referenced object or key does not exist. Defaults to false.'
export const mode =
  'Permission bits of the file, from 0 to 0777 in octal. JSON accepts only decimal, so write 0644 as 420. Defaults to the defaultMode of the volume.'
export const defaultMode =
  'Permission bits of files that do not set their own mode, from 0 to 0777 in octal. JSON accepts only decimal, so write 0644 as 420. Defaults to 0644.'
export const fsType = 'Filesystem type of the volume, such as ext4 or xfs. If unset, the default depends on the volume driver.'
export const readOnly = 'Whether to mount the volume read-only. Defaults to false.'
