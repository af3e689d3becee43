/** kubeadm's package installs a systemd drop-in that replaces ExecStart, so systemd would start the upstream kubelet instead of Quorate's. */
import { messageOf } from '../../base/errors.js'
import { sh } from '../../base/shell-word.js'
import { hasSystemd } from '../service/choose.js'
import { upstreamDropIns } from '../service/upstream-kubelet.js'
import { type Check, fail } from './check.js'
import type { CheckedMachine } from './machine.js'

export const kubeletDropInCheck: Check<{ readonly machine: CheckedMachine }> = {
  id: 'KubeletDropIn',
  run({ machine: { files } }) {
    if (!hasSystemd(files)) return undefined
    try {
      const paths = upstreamDropIns(files)
      if (paths.length === 0) return undefined
      const moves = paths.map((path) => sh`mv ${path} ${`${path}.disabled`}`)
      return fail(
        `a systemd drop-in from a kubeadm installation would start another kubelet instead of Quorate's: ${paths.join(', ')}`,
        `Uninstall the kubeadm package, or disable the drop-in: ${moves.join(' && ')} && systemctl daemon-reload`,
      )
    } catch (error) {
      return fail(
        `cannot read the systemd drop-ins of the kubelet service: ${messageOf(error)}`,
        'Run "systemctl cat kubelet", and remove any drop-in that sets ExecStart.',
      )
    }
  },
}
