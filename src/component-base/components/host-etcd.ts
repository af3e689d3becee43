/** Runs the host's etcd as a child process, for a static pod or for `quorate etcd-host`. */
import { etcdEnvironment, etcdProgram } from '../../base/etcd-environment.js'
import type { HostedDeps } from '../../client/hosted.js'
import { run, withResolvedPath } from '../../kubelet/runtimes/native/host-process.js'
import type { Program, RunningProgram, WriteLog } from '../../kubelet/runtimes/native/program.js'
import { untilStartTurn } from '../etcd-start-turn.js'
import { electNow, startsAlone } from '../lone-etcd.js'

type Deps = Pick<HostedDeps, 'clock' | 'resolvePath'>

export function hostEtcd(deps: Deps): Program {
  return { command: 'etcd', start: (argv, write) => start(argv, write, deps) }
}

function start(argv: readonly string[], write: WriteLog, { resolvePath, clock }: Deps): RunningProgram {
  const args = argv.map((argument) => withResolvedPath(argument, resolvePath))
  const ended = new AbortController()
  const elected = new AbortController()
  let etcd: RunningProgram | undefined
  let hasFinished = false
  const watchOutput: WriteLog = (stream, text) => {
    if (!elected.signal.aborted && text.includes(' elected leader ')) elected.abort()
    if (ended.signal.aborted && hasClosedStorage(text)) {
      hasFinished = true
      etcd?.kill()
    }
    return write(stream, text)
  }
  const started = untilStartTurn(args, clock, ended.signal).then(() => {
    if (ended.signal.aborted) return undefined
    const isAlone = startsAlone(args)
    etcd = run(etcdProgram(), args, watchOutput, { env: { ...process.env, ...etcdEnvironment() } })
    if (isAlone) void electNow(args, clock, AbortSignal.any([ended.signal, elected.signal]))
    return etcd
  })
  const exited = started.then(async (running) => {
    const status = await running?.exited
    return status && !hasFinished ? status : { code: 0 }
  })
  const ready = started.then((running) => running?.ready)
  ready.catch(() => undefined)
  const end = (how: 'stop' | 'kill') => (): void => {
    ended.abort()
    etcd?.[how]()
  }
  return {
    ready,
    exited: exited.finally(() => ended.abort()),
    stop: end('stop'),
    kill: end('kill'),
    usage: () => etcd?.usage?.() ?? { cpuNanoCores: 0, cpuCoreNanoSeconds: 0, memoryBytes: 0 },
  }
}

/**
 * Returns whether etcd's output shows that it has stopped its server and closed its files. It then always waits a second for its peer
 * port, which is of no use to a process that is about to exit.
 */
function hasClosedStorage(output: string): boolean {
  return output.includes('"msg":"stopping serving peer traffic"')
}
