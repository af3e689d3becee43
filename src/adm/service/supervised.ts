/** Runs a service without systemd. `quorate supervise` keeps it running and writes a PID file, and an init script starts it at boot. */
import { existsSync } from 'node:fs'
import { runProgram } from '../../base/node/run-program.js'
import { messageOf, QuorateError } from '../../base/errors.js'
import { rotatedLogPath } from '../../base/node/process-log.js'
import { processStart } from '../../base/node/process-start.js'
import { pollUntil } from '../../base/poll.js'
import { realClock } from '../../base/real-clock.js'
import { sh } from '../../base/shell-word.js'
import { slowMachineHint } from '../../base/timeout-scale.js'
import type { NodeFiles } from '../machine/node-files.js'
import { hasOwnInitScript, initScriptPath, initScriptText, installInitScript, removeInitScript } from './init-script.js'
import type { Launcher, MachineService, ServiceSpec } from './machine-service.js'

/** Longer than the grace period that the supervisor gives the service. */
const stopTimeoutMs = 40_000
const pollMs = 50

export function supervisedService(spec: ServiceSpec, files: NodeFiles, launcher: Launcher): MachineService {
  const { name } = spec
  const runDirectory = '/run/quorate'
  const pidPath = `${runDirectory}/${name}.pid`
  const logPath = `/var/log/${name}.log`
  const waiting = { clock: realClock(), timeoutMs: stopTimeoutMs, intervalMs: pollMs }
  const running = () => runningPid(files.read(pidPath))
  const gone = async (pid: number) => {
    if (await pollUntil(waiting, () => running() !== pid)) return
    throw new QuorateError('ServiceFailed', `${name} (process ${pid}) did not exit`, {
      remedy: `Run "kill -9 ${pid}" to terminate it. ${slowMachineHint}`,
    })
  }
  const stop = async () => {
    const pid = running()
    if (pid === undefined) return
    process.kill(pid, 'SIGTERM')
    await gone(pid)
  }
  return {
    logs: sh`tail -n 50 ${logPath}`,
    async start() {
      await stop()
      const places = { pidFile: files.locate(pidPath), logFile: files.locate(logPath) }
      installInitScript(spec, files, initScriptText(spec, launcher, places))
      await runProgram(files.locate(initScriptPath(spec)), ['start']).catch((error: unknown) => {
        throw new QuorateError('ServiceFailed', `${initScriptPath(spec)} start failed: ${messageOf(error)}`, { cause: error })
      })
      if (await pollUntil(waiting, () => running() !== undefined)) return
      throw new QuorateError('ServiceFailed', `${name} failed to start`, { remedy: `Check the log in ${logPath}. ${slowMachineHint}` })
    },
    stop,
    async remove() {
      await stop()
      files.remove(pidPath)
      if (files.list(runDirectory).length === 0) files.remove(runDirectory)
      if (!hasOwnInitScript(spec, files)) return
      for (const path of [logPath, rotatedLogPath(logPath)]) files.remove(path)
      removeInitScript(spec, files)
    },
    isActive: async () => running() !== undefined,
    async launched() {
      const [program, script] = (files.read(`/proc/${running() ?? 0}/cmdline`) ?? '').split('\0')
      return program && script ? { node: program, entry: script } : undefined
    },
  }
}

/** Returns the PID from a file with the contents "PID START", if the process that wrote it is still running. */
export function runningPid(text: string | undefined): number | undefined {
  const [pid = '', start = ''] = (text ?? '').trim().split(' ')
  if (!/^\d+$/.test(pid) || !existsSync(`/proc/${pid}`)) return undefined
  return processStart(Number(pid)) === start ? Number(pid) : undefined
}
