/** A task is maintenance that systemd runs on a schedule on each control plane node. */
import type { Clock } from '../../base/clock.js'
import type { NodeFiles } from '../machine/node-files.js'
import type { Launcher } from '../service/machine-service.js'

export interface TaskContext {
  readonly files: NodeFiles
  readonly clock: Clock
  readonly launcher: Launcher
  /** Aborts when systemd stops the service, as in a shutdown or a `reset`. */
  readonly signal: AbortSignal
  /** Prints one line to the service's journal. */
  print(line: string): void
}

export interface Task {
  /** The argument of `quorate run-task`, and the last part of the units' name. */
  readonly name: string
  readonly description: string
  /** The lines of the timer's [Timer] section. */
  readonly timer: readonly string[]
  /** The schedule to suggest on a host without systemd. Defaults to every 15 minutes. */
  readonly cron?: string
  /** Additional lines of the service's [Service] section. */
  readonly service: readonly string[]
  /** Does the work, and takes the host's lock where it needs it. An error fails the service. */
  run(context: TaskContext): Promise<void>
}

/** Returns the name of a task's service and timer, without a suffix. Administrators have units of their own named quorate-backup. */
export function unitName(taskName: string): string {
  return `quorate-auto-${taskName}`
}

export function unitPath(taskName: string, type: 'service' | 'timer'): string {
  return `/etc/systemd/system/${unitName(taskName)}.${type}`
}
