import { hostname } from 'node:os'
import type { ComponentDeps, RunningComponent } from '../base/component.js'
import { endOnHangUp } from '../base/node/command-output.js'
import type { LossyWrite } from '../base/node/log-writer.js'
import { stderrWriter } from '../base/node/process-log.js'
import { realRandom } from '../base/random.js'
import { realClock } from '../base/real-clock.js'
import { componentLogging } from '../component-base/components/component-logging.js'
import { untilRecorded } from '../local/home/run-record.js'
import { runInForeground } from './foreground.js'

/** Runs a process of a local cluster, which has a configuration file instead of flags, until it is stopped. */
export async function runConfigured(
  name: string,
  logFlags: readonly string[],
  start: (deps: ComponentDeps, write: LossyWrite) => Promise<RunningComponent>,
): Promise<void> {
  endOnHangUp()
  const clock = realClock(hostname())
  await untilRecorded(clock)
  const write = stderrWriter()
  const logging = componentLogging({ clock, name, write }, logFlags)
  await runInForeground(await start({ clock, random: realRandom(), ...logging }, write), clock)
}
