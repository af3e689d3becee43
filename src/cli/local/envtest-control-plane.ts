/** The hidden command that envtest runs as its kube-apiserver with the upstream distribution. */
import type { Command } from 'commander'
import { endOnHangUp } from '../../base/node/command-output.js'
import { stderrWriter } from '../../base/node/process-log.js'
import { realRandom } from '../../base/random.js'
import { realClock } from '../../base/real-clock.js'
import { componentLogging } from '../../component-base/components/component-logging.js'
import { type Child, startChild } from '../../local/upstream/envtest/child.js'
import { controlPlaneCommand } from '../../local/upstream/envtest/commands.js'
import type { ControlPlaneConfig } from '../../local/upstream/envtest/control-plane.js'
import { runInForeground } from '../foreground.js'

export function addEnvtestControlPlane(program: Command): void {
  program
    .command(controlPlaneCommand, { hidden: true })
    .argument('<config>', 'JSON object that names the binaries, the controllers and the number of nodes')
    .argument('[flags...]', 'Flags of kube-apiserver')
    .action((config: string, argv: string[]) => run(JSON.parse(config) as ControlPlaneConfig, argv))
}

async function run(config: ControlPlaneConfig, argv: readonly string[]): Promise<void> {
  endOnHangUp()
  const clock = realClock()
  // envtest reads the help to find out which flags exist.
  const onlyPrints = argv.some((word) => /^(?:-h|--help|--version(?:=raw)?)$/.test(word))
  if (onlyPrints || config.controllers.length === 0) return runAlone(startChild(config.apiServer, argv, clock))
  const { startControlPlane } = await import('../../local/upstream/envtest/control-plane.js')
  const logging = componentLogging({ clock, name: 'fleet', write: stderrWriter() }, [])
  await runInForeground(startControlPlane(config, argv, { clock, random: realRandom(), ...logging }), clock)
}

async function runAlone(apiServer: Child): Promise<void> {
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => void apiServer.stop(signal))
  const status = await apiServer.exited
  process.exitCode = typeof status === 'number' ? status : 1
}
