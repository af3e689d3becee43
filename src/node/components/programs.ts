/** Turns components into the programs that the kubelet's native runtime runs for `quorate/NAME` images. */
import { realpathSync } from 'node:fs'
import { klogLogger } from '../../base/node/klog-logger.js'
import { hostProcess } from '../../kubelet/runtimes/native/host-process.js'
import { componentProgram, type Program } from '../../kubelet/runtimes/native/program.js'
import type { HostedDeps } from '../../client/hosted.js'
import { componentMain } from './mains.js'

/** Returns the command line that runs a component as a separate process. */
export function nativeProgram(name: string): readonly string[] {
  return [process.execPath, realpathSync(process.argv[1] ?? ''), name]
}

/** Returns the program that runs a component in this process, or undefined for an unknown name. `etcd-host` runs as a child process. */
export function programOf(name: string, deps: HostedDeps): Promise<Program> | undefined {
  if (name === 'etcd-host') return Promise.resolve(hostEtcd(deps))
  return componentMain(name)?.then((main) =>
    componentProgram(name, (argv, write) => {
      const logger = klogLogger({ clock: deps.clock, name, write: (line) => write('stderr', line), verbosity: verbosityOf(argv) })
      return main.start(argv, { ...deps, logger, output: (line) => write('stdout', `${line}\n`) })
    }),
  )
}

function hostEtcd({ resolvePath }: HostedDeps): Program {
  return hostProcess({
    command: 'etcd',
    binary: process.env.QUORATE_ETCD ?? 'etcd',
    mapArgument: (argument) => {
      const match = /^(--[a-z-]+=)(\/.*)$/.exec(argument)
      return match ? `${match[1]}${resolvePath(match[2] as string)}` : argument
    },
  })
}

function verbosityOf(argv: readonly string[]): number {
  const given = argv.find((argument) => /^--?v=\d+$/.test(argument))
  return given ? Number(given.split('=')[1]) : 0
}
