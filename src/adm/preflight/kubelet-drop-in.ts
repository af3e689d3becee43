/** kubeadm's package installs a systemd drop-in that replaces ExecStart, so systemd would start the upstream kubelet instead of Quorate's. */
import { messageOf } from '../../base/errors.js'
import { sh } from '../../base/shell-word.js'
import type { NodeFiles } from '../machine/node-files.js'
import { hasSystemd } from '../service/choose.js'
import { type Check, fail, warn } from './check.js'
import type { CheckedMachine } from './machine.js'

/** In systemd's order: a file hides those with the same name in later directories. */
const directories = ['/etc', '/run', '/usr/local/lib', '/usr/lib', '/lib'].map((root) => `${root}/systemd/system/kubelet.service.d`)
const startsUpstreamKubelet = /^\s*ExecStart\s*=\s*(\S*\/)?kubelet(\s|$)/m

export const kubeletDropInCheck: Check<{ readonly machine: CheckedMachine }> = {
  id: 'KubeletDropIn',
  run({ machine: { files } }) {
    if (!hasSystemd(files)) return undefined
    try {
      const paths = dropIns(files).filter((path) => startsUpstreamKubelet.test(files.read(path) ?? ''))
      if (paths.length === 0) return undefined
      const moves = paths.map((path) => sh`mv ${path} ${`${path}.disabled`}`)
      return fail(
        `a systemd drop-in from a kubeadm installation would start another kubelet instead of Quorate's: ${paths.join(', ')}`,
        `Uninstall the kubeadm package, or disable the drop-in: ${moves.join(' && ')} && systemctl daemon-reload`,
      )
    } catch (error) {
      return warn(
        `cannot read the systemd drop-ins of the kubelet service: ${messageOf(error)}`,
        'Run "systemctl cat kubelet", and remove any drop-in that sets ExecStart.',
      )
    }
  },
}

function dropIns(files: NodeFiles): string[] {
  const byName = new Map<string, string>()
  for (const directory of directories)
    for (const name of files.list(directory)) if (name.endsWith('.conf') && !byName.has(name)) byName.set(name, `${directory}/${name}`)
  return [...byName.values()]
}
