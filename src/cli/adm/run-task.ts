/** The hidden command `quorate run-task NAME`, which the timers of a control plane node run. */
import { resolve } from 'node:path'
import { Argument, type Command } from 'commander'
import { nodeFiles } from '../../adm/machine/node-files.js'
import { tasks } from '../../adm/timers/tasks.js'
import { realClock } from '../../base/real-clock.js'

export function addRunTask(program: Command): void {
  program
    .command('run-task', { hidden: true })
    .addArgument(new Argument('<name>', 'Task to run').choices(tasks.map(({ name }) => name)))
    .action(runTask)
}

async function runTask(name: string): Promise<void> {
  const stopping = new AbortController()
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => stopping.abort())
  const launcher = { node: process.execPath, entry: resolve(process.argv[1] as string) }
  const task = tasks.find((each) => each.name === name)
  await task?.run({ files: nodeFiles(), clock: realClock(), launcher, signal: stopping.signal, print: (line) => console.log(line) })
}
