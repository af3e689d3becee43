/** The command `exec`. As with `kubectl exec`, the output is not escaped, because it can be a terminal session or binary data. */
import { on } from 'node:events'
import type { Command } from 'commander'
import { writerOf } from '../base/node/backpressure.js'
import { QuorateError } from '../base/errors.js'
import { endWithReader } from '../base/node/command-output.js'
import { withExamples } from '../component-base/help-examples.js'
import type { Streams } from '../kubelet/runtime.js'
import type { CriClient } from '../kubelet/runtimes/cri/api/client.js'
import { streamCommand } from '../kubelet/runtimes/cri/streaming/commands.js'
import { findContainer, withRuntime } from './runtime.js'

interface ExecFlags {
  readonly interactive?: boolean
  readonly tty?: boolean
}

/** The code of a program that SIGPIPE ended. The command's own code is not known yet, and 0 would report a success. */
const brokenPipeCode = 141

export function addExec(crictl: Command): void {
  const exec: Command = crictl
    .command('exec')
    .description('Run a command in a container, and exit with its exit code')
    .argument('<id>', 'ID or ID prefix of the container')
    .argument('<command...>', 'Command and its arguments')
    .option('-i, --interactive', 'Pass standard input to the command')
    .option('-t, --tty', 'Allocate a terminal for the command')
    .passThroughOptions()
    .action((prefix: string, words: string[], flags: ExecFlags) =>
      withRuntime(exec, (client) => runExec(client, prefix, words[0] === '--' ? words.slice(1) : words, flags)),
    )
  withExamples(exec, [['quorate crictl exec -it 3e025dd50a72d sh', 'Open a shell in a container']])
}

async function runExec(client: CriClient, prefix: string, cmd: string[], { interactive = false, tty = false }: ExecFlags): Promise<void> {
  if (cmd.length === 0) throw new QuorateError('BadUsage', 'the command to run is missing', { remedy: 'Specify it after the ID.' })
  const { stdin, stdout, stderr } = process
  for (const output of [stdout, stderr]) endWithReader(output, brokenPipeCode)
  const isRaw = tty && interactive
  if (isRaw && !stdin.isTTY)
    throw new QuorateError('BadUsage', 'cannot use --tty: standard input is not a terminal', { remedy: 'Run the command without --tty.' })
  const shape = { tty, stdin: interactive, stdout: true, stderr: !tty }
  const url = await client.exec({ containerId: (await findContainer(client, prefix)).id, cmd, ...shape })
  if (isRaw) stdin.setRawMode(true)
  try {
    const { exitCode } = await streamCommand(url, shape, {
      ...(interactive ? { stdin: input() } : {}),
      ...(tty && stdout.isTTY ? { resizes: terminalSizes() } : {}),
      stdout: writerOf(stdout),
      stderr: writerOf(stderr),
    })
    process.exitCode = exitCode
  } finally {
    if (isRaw) stdin.setRawMode(false)
    if (interactive) stdin.destroy()
  }
}

/** Standard input is closed when the command exits, which can be before the input ends. */
async function* input(): AsyncIterable<Uint8Array> {
  try {
    yield* process.stdin
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_STREAM_PREMATURE_CLOSE') throw error
  }
}

async function* terminalSizes(): NonNullable<Streams['resizes']> {
  const resizes = on(process.stdout, 'resize')
  do yield { width: process.stdout.columns, height: process.stdout.rows }
  while (!(await resizes.next()).done)
}
