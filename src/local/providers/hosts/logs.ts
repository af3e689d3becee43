/** `quorate logs` and `export logs` for a lab. They read from the hosts' disks, so they also work for a host that is off. */
import { QuorateError } from '../../../base/errors.js'
import type { LocalContext } from '../../context.js'
import { printOutput } from '../../logs/command-log.js'
import type { LogFile } from '../../logs/log-files.js'
import { fileSource, type LogsOptions, printLog } from '../../logs/logs.js'
import { type Host, isActive } from './driver.js'
import { gatewayProcess } from './gateway/config.js'
import { openLab } from './lab.js'
import { parseLabTarget } from './targets.js'

export async function showLabLogs(context: LocalContext, name: string, options: LogsOptions): Promise<void> {
  const lab = openLab(context, name)
  const target = parseLabTarget(lab.state, options.target)
  if (target.kind === 'gateway') return printLog(name, fileSource(lab.paths.log(gatewayProcess)), context.clock, options)
  const host = lab.host(target.node)
  if (target.kind !== 'container') return printJournal(host, target.kind === 'service' ? [`--unit=${target.name}`] : [], options)
  return host.printPodLog(`kube-system_${target.name}-`, options)
}

const journalFiles = { 'journal.log': [], 'kubelet.log': ['--unit=kubelet'], 'containerd.log': ['--unit=containerd'] }

export async function* hostLogFiles(host: Host): AsyncGenerator<LogFile> {
  yield* host.logFiles()
  const { signal } = new AbortController()
  for (const [path, filter] of Object.entries(journalFiles)) {
    const content: string[] = []
    await printJournal(host, filter, { follow: false, tail: undefined, signal, write: (line) => content.push(line) })
    yield { path, content }
  }
  yield { path: 'images.log', content: [await imageList(host)] }
}

/** Logs are often exported because a node is broken, so the reason why it cannot list its images is a result too. */
async function imageList(host: Host): Promise<string> {
  if (!(await isActive(host))) return `The images are unknown, because ${host.name} is not running.\n`
  const { stdout, stderr } = await host.exec(['crictl', 'images'])
  return stdout + stderr
}

async function printJournal(
  host: Host,
  filter: readonly string[],
  { follow, tail, signal, write }: Omit<LogsOptions, 'target'>,
): Promise<void> {
  const args = ['--no-pager', '--quiet', `--lines=${tail ?? 'all'}`, ...(follow ? ['--follow'] : []), ...filter]
  const failure = await printOutput(await host.journalCommand(args), signal, write)
  if (failure !== undefined)
    throw new QuorateError('NoLog', `cannot read the journal of ${host.name}: ${failure}`, { remedy: 'Start the host, then try again.' })
}
