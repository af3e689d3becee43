/** Installs and removes the systemd service and timer of each task. Both are safe to repeat. */
import { syncDirectory } from '../../base/node/files.js'
import { backUp, regularFileText } from '../machine/backup.js'
import type { NodeFiles } from '../machine/node-files.js'
import { hasSystemd } from '../service/choose.js'
import type { Launcher } from '../service/machine-service.js'
import { runSystemctl } from '../service/systemd.js'
import { type Task, unitName, unitPath } from './task.js'

const mark = '# Quorate rewrites this file in init, join and upgrade. To change it, use "systemctl edit".'
const wantsDirectory = '/etc/systemd/system/timers.target.wants'

export async function installTimers(tasks: readonly Task[], files: NodeFiles, launcher: Launcher, run = runSystemctl): Promise<void> {
  for (const task of tasks) {
    writeUnit(files, unitPath(task.name, 'service'), serviceText(task, launcher))
    writeUnit(files, unitPath(task.name, 'timer'), timerText(task))
  }
  const timers = tasks.filter(({ name }) => isOwnUnit(files, unitPath(name, 'timer'))).map(({ name }) => `${unitName(name)}.timer`)
  if (timers.length === 0) return
  await run(timers.join(' '), ['enable', scopeFlag(files), ...timers])
  // The links that start the timers at boot must survive a power failure.
  if (files.exists(wantsDirectory)) syncDirectory(files.locate(wantsDirectory))
}

/** Also stops a task that is running. */
export async function removeTimers(tasks: readonly Task[], files: NodeFiles, run = runSystemctl): Promise<void> {
  const isRunning = isThisSystem(files) && hasSystemd(files)
  const paths = tasks.flatMap(({ name }) => [unitPath(name, 'timer'), unitPath(name, 'service')]).filter((path) => isOwnUnit(files, path))
  const units = paths.map((path) => path.slice(path.lastIndexOf('/') + 1))
  if (units.length === 0) return
  const systemctl = (...args: string[]): Promise<void> => run(units.join(' '), args)
  if (isRunning) await systemctl('stop', ...units)
  // systemd keeps listing a failed unit, even without its file. The command fails for a unit that is not loaded.
  if (isRunning) await systemctl('reset-failed', ...units).catch(() => undefined)
  for (const unit of units) files.remove(`${wantsDirectory}/${unit}`)
  if (files.list(wantsDirectory).length === 0) files.remove(wantsDirectory)
  for (const path of paths) files.remove(path)
  if (isRunning) await systemctl('daemon-reload')
}

/** A link at the unit's path is the administrator's choice: "systemctl mask" creates one. */
function writeUnit(files: NodeFiles, path: string, text: string): void {
  if (files.kind(path) === 'other') return
  backUp(files, path, (found) => found.startsWith(mark))
  files.write(path, text, 0o644)
}

function isOwnUnit(files: NodeFiles, path: string): boolean {
  return regularFileText(files, path)?.startsWith(mark) === true
}

function isThisSystem(files: NodeFiles): boolean {
  return files.locate('/run') === '/run'
}

/** With --rootfs, the running systemd belongs to another system, so only the links are created. */
function scopeFlag(files: NodeFiles): string {
  return isThisSystem(files) ? '--now' : `--root=${files.locate('/')}`
}

function serviceText({ name, description, service }: Task, { node, entry }: Launcher): string {
  return `${mark}
[Unit]
Description=${description}
After=network-online.target

[Service]
Type=oneshot
ExecStart=${node} ${entry} run-task ${name}
SyslogIdentifier=${unitName(name)}
${service.join('\n')}
`
}

function timerText({ description, timer }: Task): string {
  return `${mark}
[Unit]
Description=${description}

[Timer]
${timer.join('\n')}

[Install]
WantedBy=timers.target
`
}
