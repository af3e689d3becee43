/** Finds control plane nodes whose scheduled backups fail or have stopped. A node without the timer has chosen to have none. */
import { backupIntervalHours, backupStatusPath, backupTaskName, parseBackupStatus } from '../../../adm/backups/status.js'
import { backupSettingsPath, parseBackupSettings } from '../../../adm/config/backups.js'
import { unitName, unitPath } from '../../../adm/timers/task.js'
import { sh } from '../../../base/shell-word.js'
import type { Check, Finding } from '../../findings/check.js'
import { unlessInvalid } from '../../objects/parsing.js'
import type { Hosts } from '../host.js'
import { perHost, type VisibleHost } from '../per-host.js'
import type { HostView } from '../view.js'

const unit = unitName(backupTaskName)
const hourMs = 3_600_000

export const backups: Check<Hosts> = {
  id: 'host-backups',
  area: 'control-plane',
  title: 'missing, old or failed backups',
  explanation: {
    reads: `The backup timer of each control plane node, ${backupSettingsPath} and ${backupStatusPath}.`,
    manually: 'On the node, check when the timer last ran, and read the log of its service.',
    commands: [sh`systemctl list-timers --all ${unit}.timer`, sh`journalctl --unit ${unit}.service`],
  },
  run: perHost(async (host, { nowMs }) => {
    const { node, view } = host
    // The nodes of a local cluster of processes have no systemd, and no files outside their own directories.
    if (!view.canRun) return []
    if (!(await view.file(unitPath(backupTaskName, 'timer'))) || (await isTurnedOff(view))) return []
    const { succeededAt, lacksTest, error } = parseBackupStatus(await view.file(backupStatusPath))
    const last = succeededAt === undefined ? 'no backup has succeeded' : `the last backup succeeded at ${succeededAt}`
    if (error !== undefined) return [{ ...risk(host, `the latest backup on ${node} failed`, last), message: error.split('\n')[0] }]
    const isRecent = Math.abs(nowMs - Date.parse(succeededAt ?? '')) <= 2 * backupIntervalHours * hourMs
    if (isRecent && lacksTest) return [risk(host, `${node} cannot test its backups, because it lacks etcd's restore tool`, last)]
    if (isRecent || (await isBackupComing(view))) return []
    return [risk(host, `${node} has no backup from the last ${2 * backupIntervalHours} hours`, last)]
  }),
}

async function isTurnedOff(view: HostView): Promise<boolean> {
  const text = await view.file(backupSettingsPath)
  // With invalid settings the backup fails too, and its status says why.
  return unlessInvalid(() => parseBackupSettings(text))?.disabled === true
}

/** Returns whether a backup is running, or a node that is new or has just booted still waits for its first one. */
async function isBackupComing(view: HostView): Promise<boolean> {
  const show = async (type: string, properties: string): Promise<string> =>
    (await view.run(['systemctl', 'show', `${unit}.${type}`, `--property=${properties}`])).stdout
  const timer = await show('timer', 'ActiveState,LastTriggerUSecMonotonic')
  const isWaiting = /^ActiveState=active$/m.test(timer) && /^LastTriggerUSecMonotonic=0$/m.test(timer)
  return isWaiting || /^SubState=start$/m.test(await show('service', 'SubState'))
}

function risk({ view }: VisibleHost, cause: string, evidence: string): Finding {
  return {
    cause,
    about: [],
    evidence: [evidence],
    isRisk: true,
    remedy: 'Read the log and fix the cause. Then take a backup, and make sure that the timer runs.',
    commands: [
      view.command(sh`journalctl --unit ${unit}.service --lines 30 --no-pager`),
      view.command(sh`systemctl restart ${unit}.service && systemctl enable --now ${unit}.timer`),
    ],
  }
}
