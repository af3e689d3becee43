import type { CSIDriver } from '../../api/types/storage-v1.js'

/** Returns upstream's error if a CSI driver does not declare the mode of a volume. `object` is undefined if it has no CSIDriver. */
export function lifecycleModeProblem(mode: 'Persistent' | 'Ephemeral', driver: string, object: CSIDriver | undefined): string | undefined {
  const modes = object?.spec?.volumeLifecycleModes ?? ['Persistent']
  if (modes.includes(mode)) return undefined
  const reason = object ? `only supports [${modes.map((each) => `"${each}"`).join(' ')}]` : 'no CSIDriver object'
  return `kubernetes.io/csi: mounter.SetupAt failed: volume mode "${mode}" not supported by driver ${driver} (${reason})`
}
