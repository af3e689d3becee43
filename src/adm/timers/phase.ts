/** The phase of `init`, `join` and `upgrade` that schedules the tasks of a control plane node. */
import { hasTimers } from '../config/feature-gates.js'
import type { ClusterConfiguration } from '../config/types.js'
import type { NodeFiles } from '../machine/node-files.js'
import type { Phase, PhaseContext } from '../phases/phase.js'
import { hasSystemd } from '../service/choose.js'
import { type Launcher, servicePath } from '../service/machine-service.js'
import { type Task, unitName } from './task.js'
import { tasks } from './tasks.js'
import { installTimers } from './units.js'

interface TimersContext extends PhaseContext {
  readonly files: NodeFiles
  readonly launcher: Launcher
}

export function timersPhase<C extends TimersContext>(
  clusterOf: (context: C) => ClusterConfiguration | Promise<ClusterConfiguration>,
  scheduled: readonly Task[] = tasks,
): Phase<C> {
  return {
    name: 'timers',
    description: 'Install the systemd timers that back up the cluster and renew its certificates',
    async run(context) {
      const { files, launcher, dryRun, print } = context
      if (!hasTimers(await clusterOf(context))) return
      if (!hasSystemd(files)) {
        print('[timers] This host has no systemd, so it gets no timers. To schedule their tasks, add these lines to the crontab of root:')
        for (const { name, description, cron = '*/15 * * * *' } of scheduled)
          print(`\t${cron} PATH=${servicePath} ${launcher.node} ${launcher.entry} run-task ${name}  # ${description}`)
        return
      }
      const timers = scheduled.map(({ name }) => `${unitName(name)}.timer`).join(', ')
      if (dryRun) return print(`[dryrun] Would install and start ${timers}`)
      await installTimers(scheduled, files, launcher)
      print(`[timers] Installed ${timers}`)
    },
  }
}
