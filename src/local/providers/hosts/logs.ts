/** `quorate logs` for a lab. It reads from the hosts' disks, so it also works for a host that is off. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { QuorateError } from '../../../base/errors.js'
import type { LocalContext } from '../../context.js'
import { fileSource, type LogsOptions, podSource, printLog } from '../../logs/logs.js'
import type { Host } from '../../linux/namespaces/host.js'
import { isActive, openLab } from './lab.js'
import { gatewayProcess } from './network.js'
import { parseLabTarget } from './targets.js'

export async function showLabLogs(context: LocalContext, name: string, options: LogsOptions): Promise<void> {
  const lab = openLab(context, name)
  const target = parseLabTarget(lab.state, options.target)
  if (target.kind === 'gateway') return printLog(name, fileSource(lab.paths.log(gatewayProcess)), context.clock, options)
  const host = lab.host(target.node)
  if (target.kind !== 'container') return printJournal(host, target.kind === 'service' ? [`--unit=${target.name}`] : [], options)
  return printLog(name, podSource(host.diskPath('/var/log/pods'), `kube-system_${target.name}-`), context.clock, options)
}

async function printJournal(host: Host, filter: readonly string[], { follow, tail, signal, write }: LogsOptions): Promise<void> {
  const journalctl = ['journalctl', '--no-pager', '--quiet', `--lines=${tail ?? 'all'}`, ...(follow ? ['--follow'] : []), ...filter]
  // The host's own journalctl is preferred, because this machine may have an older one or none.
  const [program = '', ...args] = isActive(host) ? host.command(journalctl) : [...journalctl, `--directory=${host.journalDirectory}`]
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'], signal })
  let stderr = ''
  child.stdout.setEncoding('utf8').on('data', write)
  child.stderr.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-1_000)
  })
  const code = await once(child, 'close').then(
    ([exitCode]) => exitCode as number | null,
    (error: Error) => {
      stderr = error.message
      return 1
    },
  )
  if (code !== 0 && !signal.aborted)
    throw new QuorateError('NoLog', `cannot read the journal of ${host.name}: ${stderr.trim() || 'the host has stopped'}`, {
      remedy: 'Start the host, then try again.',
    })
}
