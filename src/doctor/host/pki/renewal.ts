/** Reports a failure of automatic certificate renewal, before the certificates expire. */
import { parseRecord, recordPath, renewalUnit } from '../../../adm/certs/automatic/record.js'
import { sh } from '../../../base/shell-word.js'
import type { Check } from '../../findings/check.js'
import type { Hosts } from '../host.js'
import { perHost } from '../per-host.js'

export const renewal: Check<Hosts> = {
  id: 'host-certificate-renewal',
  area: 'control-plane',
  title: 'control plane nodes that failed to renew their certificates',
  explanation: {
    reads: `The outcome of each node's last renewal, in ${recordPath}.`,
    manually: 'Read the log of the renewal service on each control plane node.',
    commands: [sh`journalctl -u ${renewalUnit} -n 20`],
  },
  run: perHost(async ({ node, role, view }) => {
    if (!view.canRun || role === 'worker' || role === 'etcd') return []
    const problems = parseRecord(await view.file(recordPath))?.problems ?? []
    if (problems.length === 0) return []
    return [
      {
        cause: `the automatic renewal of the certificates on ${node} has failed`,
        about: [],
        evidence: problems,
        remedy: 'Fix the cause before the certificates expire. Then run the renewal again, or wait for its timer.',
        commands: [view.command(sh`systemctl start ${renewalUnit}`)],
        isClusterWide: true,
        isRisk: true,
      },
    ]
  }),
}
