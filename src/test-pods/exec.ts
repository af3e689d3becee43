/** Runs a command in a container, as `kubectl exec` does, and reads a container's log. */
import type { Pod } from '../api/types/core-v1.js'
import type { Status } from '../api/types/meta-v1.js'
import type { Client } from '../client/client.js'
import type { ReadWebSocket } from '../client/https/web-socket.js'
import { statusErrorOf } from '../client/rest-client.js'

export interface CommandResult {
  readonly exitCode: number
  /** Standard output and standard error, in the order of their arrival. */
  readonly output: string
}

/** Runs a command in the pod's first container. Throws if the command could not be run, but not if it fails. */
export type Exec = (pod: Pod, command: readonly string[], signal: AbortSignal) => Promise<CommandResult>

/** The first byte of each message names its channel. Channels 1 and 2 carry the output, and this one the final Status. */
const statusChannel = 3

export function webSocketExec(read: ReadWebSocket): Exec {
  return async (pod, command, signal) => {
    const query = new URLSearchParams({ container: containerOf(pod), stdout: 'true', stderr: 'true' })
    for (const word of command) query.append('command', word)
    const messages = await read({ path: `${pathOf(pod)}/exec?${query}`, protocol: 'v4.channel.k8s.io', signal })
    const textOf = (wanted: readonly Buffer[]) => Buffer.concat(wanted.map((message) => message.subarray(1))).toString()
    return {
      exitCode: exitCodeOf(textOf(messages.filter(([channel]) => channel === statusChannel))),
      output: textOf(messages.filter(([channel]) => channel !== statusChannel)),
    }
  }
}

function exitCodeOf(text: string): number {
  if (text === '') throw new Error('the connection closed before the command exited')
  const { status, details, message } = JSON.parse(text) as Status
  if (status === 'Success') return 0
  const code = details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message
  if (code === undefined) throw new Error(message ?? text)
  return Number(code)
}

/** Returns the log of the pod's first container. Throws StatusError if the request fails. */
export async function readLog(client: Client, pod: Pod): Promise<string> {
  const { status, body } = await client.raw({ method: 'GET', path: `${pathOf(pod)}/log?container=${containerOf(pod)}` })
  const text = new TextDecoder().decode(body)
  if (status !== 200) throw statusErrorOf(status, text)
  return text
}

const pathOf = ({ metadata }: Pod) => `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`
const containerOf = ({ spec }: Pod) => spec?.containers[0]?.name ?? ''
