/**
 * Gives the lab's disk thresholds to a kubelet that the user configures with `init` or `join`. With the default ones, a machine whose
 * disk is 85% full has tainted nodes, which delete images that no registry has. Flags would override the user's own settings.
 */
import { sharedDiskLines } from '../../../../adm/kubelet/shared-disk.js'
import { kubeletConfigPath } from '../../../../adm/service/kubelet-service.js'
import { shellWord } from '../../../../base/shell-word.js'
import type { ImageFile } from '../../../images/tar.js'
import { scriptFile } from '../software/files.js'

const scriptPath = '/usr/local/sbin/quorate-lab-disk'

/** Appends the settings that the file in its argument lacks. It skips a file that is not YAML in block style, as kubeadm writes it. */
export const sharedDiskScript = String.raw`file=$1
grep -qs '^kind: KubeletConfiguration' "$file" || exit 0
add() { grep -q "^$1:" "$file" || printf '\n%s\n' "$2" >> "$file"; }
${Object.entries(sharedDiskLines)
  .map(([name, lines]) => `add ${name} ${shellWord(lines)}`)
  .join('\n')}`

/** The paths are relative to the host's root. */
export const sharedDiskFiles: readonly ImageFile[] = [
  scriptFile(scriptPath.slice(1), sharedDiskScript),
  {
    path: 'usr/lib/systemd/system/kubelet.service.d/05-lab-disk.conf',
    content: `[Service]\nExecStartPre=-${scriptPath} ${kubeletConfigPath}\n`,
  },
]
