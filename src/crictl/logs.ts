/** The command `logs`, which reads a container's log file without the kubelet. */
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Command } from 'commander'
import { QuorateError } from '../base/errors.js'
import { endWithReader } from '../base/node/command-output.js'
import { realClock } from '../base/real-clock.js'
import { escapeText } from '../base/terminal-text.js'
import { withExamples } from '../component-base/help-examples.js'
import type { CriClient } from '../kubelet/runtimes/cri/api/client.js'
import { type CriContainerStatus, containerState } from '../kubelet/runtimes/cri/api/types.js'
import { type LiveLog, readLog } from '../kubelet/runtimes/native/log-reader.js'
import { findContainer, withRuntime } from './runtime.js'
import { wholeNumber } from './whole-number.js'

interface LogFlags {
  readonly follow?: true
  readonly previous?: true
  readonly timestamps?: true
  readonly tail?: number
}

const pollMs = 200

export function addLogs(crictl: Command): void {
  const logs: Command = crictl
    .command('logs')
    .description("Print a container's log")
    .argument('<id>', 'ID or ID prefix of the container')
    .option('-f, --follow', 'Keep printing new lines until the container exits')
    .option('-p, --previous', "Print the log of the container's previous attempt")
    .option('-t, --timestamps', 'Start each line with its time')
    .option('--tail <lines>', 'Number of lines to print from the end, or -1 for all (default: all)', (text: string) =>
      text === '-1' ? -1 : wholeNumber(text),
    )
    .action((prefix: string, flags: LogFlags) => withRuntime(logs, (client) => printLog(client, prefix, flags)))
  withExamples(logs, [['quorate crictl logs --tail 20 3e025dd50a72d', "Print the last 20 lines of a container's log"]])
}

async function printLog(client: CriClient, prefix: string, { follow, previous, timestamps, tail = -1 }: LogFlags): Promise<void> {
  endWithReader(process.stdout)
  const status = await client.containerStatus((await findContainer(client, prefix)).id)
  const path = previous ? previousLog(status) : status.logPath
  if (!path || !existsSync(path))
    throw new QuorateError('TargetUnknown', `container ${prefix} has no log file${path ? ` at ${path}` : ''}`, {
      remedy: 'Run `crictl ps -a` to check that it has started. The kubelet deletes the logs of older attempts.',
    })
  const live = follow && !previous ? new PolledLog(client, status.id) : undefined
  const options = { follow: live !== undefined, timestamps: timestamps === true, ...(tail < 0 ? {} : { tailLines: tail }) }
  for await (const chunk of readLog(path, options, live))
    if (!process.stdout.write(escapeText(Buffer.from(chunk).toString('utf8')))) await once(process.stdout, 'drain')
  live?.finish()
}

/** The kubelet names each log after the container's attempt. */
function previousLog({ id, metadata, logPath }: CriContainerStatus): string | undefined {
  if (!metadata?.attempt)
    throw new QuorateError('TargetUnknown', `container ${id} has no previous attempt`, { remedy: 'Run the command without --previous.' })
  return logPath && join(dirname(logPath), `${metadata.attempt - 1}.log`)
}

/** Wakes the reader at intervals until the container has exited, because containerd 1.6 has no container events. */
class PolledLog implements LiveLog {
  closed = false
  #failure: unknown
  readonly #listeners = new Set<() => void>()

  constructor(client: CriClient, id: string) {
    void this.#poll(client, id)
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Throws if the log ended because the container's state could not be read. */
  finish(): void {
    if (this.#failure !== undefined) throw this.#failure
  }

  async #poll(client: CriClient, id: string): Promise<void> {
    const clock = realClock()
    while (!this.closed) {
      try {
        this.closed = (await client.listContainers()).find((each) => each.id === id)?.state !== containerState.running
      } catch (error) {
        this.#failure = error
        this.closed = true
      }
      for (const listener of [...this.#listeners]) listener()
      if (!this.closed) await clock.sleep(pollMs)
    }
  }
}
