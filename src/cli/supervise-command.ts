/** The hidden command `quorate supervise -- COMMAND ...` keeps a Quorate command running on a host without a service manager. */
import { closeSync, rmSync } from 'node:fs'
import type { Command } from 'commander'
import { spawn } from '../base/node/child-process.js'
import { endOnHangUp } from '../base/node/command-output.js'
import { makeDirectory, writeFileAtomically } from '../base/node/files.js'
import { inheritedDescriptors } from '../base/node/inherited-descriptors.js'
import { closeProcessLog, logFileVariable, openProcessLog } from '../base/node/process-log.js'
import { processStart } from '../base/node/process-start.js'
import { realClock } from '../base/real-clock.js'
import { smallEnvironment } from '../component-base/small-memory.js'
import { dirname } from 'node:path'
import { scaled } from '../base/timeout-scale.js'

/** Matches RestartSec in kubeadm's systemd unit. */
const restartMs = 10_000
/** The time after which a process that ignores SIGTERM is killed, like systemd's TimeoutStopSec. */
const graceMs = 30_000

export function addSupervise(program: Command): void {
  program
    .command('supervise', { hidden: true })
    .requiredOption('--pid-file <file>', "File that holds the supervisor's process ID while it runs")
    .requiredOption('--log-file <file>', "File to which the command's output is appended")
    .argument('<command...>', 'Quorate command to run, with its flags')
    .action((command: string[], flags: { pidFile: string; logFile: string }) => supervise(command, flags))
}

async function supervise(command: readonly string[], { pidFile, logFile }: { pidFile: string; logFile: string }): Promise<void> {
  // The init script starts this process, and a shell passes on every descriptor.
  for (const descriptor of inheritedDescriptors()) closeSync(descriptor)
  const clock = realClock()
  const stopping = new AbortController()
  endOnHangUp()
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.on(signal, () => stopping.abort())
  makeDirectory(dirname(logFile))
  writeFileAtomically(pidFile, `${process.pid} ${processStart(process.pid) ?? ''}\n`)
  while (!stopping.signal.aborted) {
    const log = openProcessLog(logFile)
    const child = spawn(process.execPath, [process.argv[1] as string, ...command], {
      stdio: ['ignore', log, log],
      env: { ...process.env, ...smallEnvironment(), [logFileVariable]: logFile },
    })
    closeProcessLog(log)
    let cancel = () => undefined as void
    const end = () => {
      child.kill('SIGTERM')
      cancel = clock.timer(scaled(graceMs), () => child.kill('SIGKILL'))
    }
    stopping.signal.addEventListener('abort', end, { once: true })
    await new Promise<void>((resolve) => child.once('close', () => resolve()))
    cancel()
    stopping.signal.removeEventListener('abort', end)
    await clock.sleep(restartMs, stopping.signal).catch(() => undefined)
  }
  rmSync(pidFile, { force: true })
}
