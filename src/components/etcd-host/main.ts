/** `quorate etcd-host` runs the host's etcd as a component. It passes all flags through, with paths mapped into the node's root. */
import { constants } from 'node:os'
import type { RunningComponent } from '../../base/component.js'
import { QuorateError } from '../../base/errors.js'
import { etcdProgram } from '../../base/etcd-environment.js'
import { spawnSync } from '../../base/node/child-process.js'
import type { HostedDeps } from '../../client/hosted.js'
import { type ComponentMain, running } from '../../component-base/components/component.js'
import { hostEtcd } from '../../component-base/components/host-etcd.js'
import type { RunningProgram, WriteLog } from '../../kubelet/runtimes/native/program.js'

const introduction = `Run the etcd binary that is installed on this host.
All flags are passed to etcd.

Usage:
  quorate etcd-host [etcd flags]

Example:
  quorate etcd-host --data-dir=/var/lib/etcd
`

const graceMs = 5_000

export const etcdHost: ComponentMain = {
  name: 'etcd-host',
  help() {
    const flags = spawnSync(etcdProgram(), ['--help'], { encoding: 'utf8' }).stdout
    return `${introduction}\n${flags ?? 'etcd is not installed, so its flags cannot be listed.\n'}`
  },
  start: (argv, deps) => running((fail) => start(argv, deps, fail)),
}

/** Resolves once etcd has been spawned. Calls `fail` if etcd exits without being stopped. */
async function start(argv: readonly string[], deps: HostedDeps, fail: (error: Error) => void): Promise<Pick<RunningComponent, 'stop'>> {
  const log = byLines(deps.output ?? ((line) => deps.logger.info(line)))
  const etcd = hostEtcd(deps).start(argv, log.write)
  await etcd.ready.catch((cause: Error) => {
    throw new QuorateError('EtcdMissing', `cannot start etcd: ${cause.message}`, { cause, remedy: 'Install etcd and add it to PATH.' })
  })
  let isStopping = false
  void etcd.exited.then((status) => {
    log.flush()
    if (!isStopping) fail(endedError(status))
  })
  return {
    async stop(how) {
      isStopping = true
      if (how?.crash) etcd.kill()
      else etcd.stop()
      const cancel = deps.clock.timer(graceMs, etcd.kill)
      await etcd.exited
      cancel()
    },
  }
}

function endedError({ code, signal, message }: Awaited<RunningProgram['exited']>): QuorateError {
  const [signalName] = Object.entries(constants.signals).find(([, number]) => number === signal) ?? []
  const how = signalName ? `signal ${signalName}` : `exit code ${code}`
  return new QuorateError('EtcdEnded', `etcd failed with ${how}${message ? `: ${message}` : ''}`)
}

/** Passes each complete line of either stream to `output`. `flush` passes the lines that have no line break. */
function byLines(output: (line: string) => void): { write: WriteLog; flush(): void } {
  const unfinished = { stdout: '', stderr: '' }
  return {
    write(stream, text) {
      const lines = (unfinished[stream] + text).split('\n')
      unfinished[stream] = lines.pop() ?? ''
      for (const line of lines) output(line)
      return true
    },
    flush() {
      for (const line of Object.values(unfinished)) if (line) output(line)
    },
  }
}
