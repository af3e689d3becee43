/** Keeps a node from renewing the certificates that a drill has aged. */
import { renewalUnit } from '../../adm/certs/automatic/record.js'
import { sh } from '../../base/shell-word.js'
import type { DrillContext } from '../drill.js'

const notesKey = 'pausedRenewals'
const timer = `${renewalUnit}.timer`

const pausedNodes = ({ notes }: DrillContext): readonly string[] => JSON.parse(notes.get(notesKey) ?? '[]')

/** Disables the timer, so that a reboot does not start it either. A node whose timer is missing or disabled stays as it is. */
export async function pauseRenewal(context: DrillContext, node: string): Promise<void> {
  const host = context.cluster.node(node)
  if ((await host.shell(sh`systemctl is-enabled ${timer} 2>/dev/null || true`)).trim() !== 'enabled') return
  context.notes.set(notesKey, JSON.stringify([...pausedNodes(context), node]))
  await host.shell(sh`systemctl disable --now ${timer} && systemctl stop ${renewalUnit}.service`)
}

export async function resumeRenewal(context: DrillContext): Promise<void> {
  for (const node of pausedNodes(context)) {
    await context.cluster.start(node)
    // The user may have reset the node, which removes the timer.
    await context.cluster.node(node).shell(sh`[ ! -f /etc/systemd/system/${timer} ] || systemctl enable --now ${timer}`)
    context.notes.set(notesKey, JSON.stringify(pausedNodes(context).filter((each) => each !== node)))
  }
}
