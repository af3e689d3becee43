import { writeFileSync } from 'node:fs'
import { hostname } from 'node:os'
import { endOnHangUp } from '../base/node/command-output.js'
import { stderrWriter } from '../base/node/process-log.js'
import { realRandom } from '../base/random.js'
import { realClock } from '../base/real-clock.js'
import { escapeLine } from '../base/terminal-text.js'
import type { HostedDeps } from '../client/hosted.js'
import { type ComponentMain, infoText } from '../component-base/components/component.js'
import { componentLogging } from '../component-base/components/component-logging.js'
import { untilRecorded } from '../local/home/run-record.js'
import { runInForeground } from './foreground.js'

/** Runs a component in the foreground until it exits. SIGINT and SIGTERM shut it down gracefully. */
export async function runComponent(
  name: string,
  main: ComponentMain,
  argv: readonly string[],
  more: Partial<HostedDeps> = {},
): Promise<void> {
  const info = infoText(main, argv)
  if (info !== undefined) {
    process.stdout.write(info)
    return
  }
  endOnHangUp()
  nameProcess(name)
  const clock = realClock(hostname())
  await untilRecorded(clock)
  const write = stderrWriter()
  const component = main.start(argv, {
    clock,
    random: realRandom(),
    ...componentLogging({ clock, name, write }, argv),
    resolvePath: (path) => path,
    output: (line) => write(`${escapeLine(line)}\n`),
    ...more,
  })
  await runInForeground(component, clock)
}

/** Sets the name that ps, top, pgrep, ss and netstat show on Linux. */
function nameProcess(name: string): void {
  if (process.platform !== 'linux') return
  // netstat shows the start of the command line. A title replaces that line in place, so a longer one would lose its last flags.
  if (name.length <= [process.argv0, ...process.execArgv].join(' ').length) process.title = [name, ...process.argv.slice(1)].join(' ')
  try {
    writeFileSync('/proc/self/comm', name)
  } catch {
    // The component works without its name, for example where /proc is not mounted.
  }
}
