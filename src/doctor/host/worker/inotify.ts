/** Finds hosts on which root cannot open another inotify instance. Programs report that as "too many open files". */
import { sh } from '../../../base/shell-word.js'
import { freeInstancesCommand, inotifyLimitFile, inotifySysctl } from '../../../local/linux/inotify-probe.js'
import type { Check, Finding } from '../../findings/check.js'
import { isMessage } from '../../errors/components/messages.js'
import { machineSubject } from '../../objects/subject.js'
import type { Hosts } from '../host.js'
import { ifReadable, perHost, type VisibleHost } from '../per-host.js'
import { failureJournalOf, journalOf, unitOn } from '../systemd.js'
import { unreadable } from '../view.js'

export const inotify: Check<Hosts> = {
  id: 'host-inotify',
  area: 'node',
  title: 'hosts that are out of inotify instances',
  explanation: {
    reads: 'Whether root can open an inotify instance on each host, and if not, the journals of containerd and the kubelet.',
    manually: "On the host, compare the limit with the instances in use. A lab's hosts share those of the machine that runs them.",
    commands: [`sysctl ${inotifySysctl}`, "find /proc/[0-9]*/fd -lname 'anon_inode:inotify' | wc -l"],
  },
  run: perHost(async (host, { cluster }) => {
    const hasInotify = host.view.canRun && (await host.view.file(inotifyLimitFile)) !== undefined
    if (!hasInotify || (await hasFreeInstance(host))) return []
    return [await exhaustion(host, cluster !== undefined)]
  }),
}

async function hasFreeInstance({ node, view }: VisibleHost): Promise<boolean> {
  // The limit applies to each user separately.
  const { code, stdout } = await view.run(['sh', '-c', '[ "$(id -u)" = 0 ] && "$@"', 'sh', ...freeInstancesCommand(1)])
  if (code !== 0) throw unreadable(`cannot count the inotify instances on ${node}: that needs root and perl`)
  return stdout.trim() !== '0'
}

/** Programs that already have their instances keep working, so this is only a risk until a service fails. */
async function exhaustion(host: VisibleHost, isLab: boolean): Promise<Finding> {
  const { node, view } = host
  const failed = (await ifReadable(failedServices(host))) ?? []
  const raise = `sysctl -w ${inotifySysctl}=$(($(cat ${inotifyLimitFile}) + 1024))`
  const restarts = failed.map((name) => view.command(sh`systemctl restart ${name}`))
  const finding: Finding = {
    cause: `${inotifySysctl} is exhausted on ${node}, so programs that start there cannot watch files`,
    about: [machineSubject(node)],
    evidence: ['root cannot open another inotify instance', ...failed.map((name) => `${name} logs "too many open files"`)],
    // That machine may be the VM of a container engine, which no command of the doctor reaches.
    remedy: isLab
      ? `First raise ${inotifySysctl} on the machine or VM that runs the lab, or stop other clusters there.`
      : 'Raise the limit. To keep it after a reboot, also set it in /etc/sysctl.d.',
    commands: isLab ? restarts : [view.command(raise), ...restarts],
  }
  return failed.length > 0 ? finding : { ...finding, about: [], isRisk: true }
}

async function failedServices({ view }: VisibleHost): Promise<string[]> {
  const failed: string[] = []
  for (const name of ['containerd', 'kubelet']) {
    const unit = await unitOn(view, name)
    if (!unit) continue
    const journal = await (unit.isRunning ? journalOf : failureJournalOf)(view, unit)
    if (journal.some((line) => isMessage(line, 'inotifyInstances', 'openFiles'))) failed.push(name)
  }
  return failed
}
