/** Finds the TCP ports on which a pod listens. */
import type { Pod } from '../../api/types/core-v1.js'
import type { Scratch } from '../../test-pods/scratch.js'
import { runInPod } from '../../test-pods/test-pods.js'
import { type Listener, listenersOf } from '../checks/socket-table.js'

export type OpenPort = Pick<Listener, 'port' | 'isLoopback'>

export interface Endpoint {
  readonly ip: string
  readonly port: number
}

/** "silent" covers dropped packets and any other outcome that says nothing about the port. */
export type Reply = 'open' | 'refused' | 'silent'

/** Each connection takes three processes, and a test pod has little memory. */
const connectionsMax = 20

/** Connects to each endpoint from a test pod, and closes the connection without sending data. */
export async function connectTo(scratch: Scratch, client: Pod, endpoints: readonly Endpoint[]): Promise<readonly Reply[]> {
  // One BusyBox variant of nc has no -z, and the other prints errors only with -v. Both have -e, and exit with 1 when refused.
  const script = 'for each; do (timeout 2 nc ${each% *} ${each#* } -e true 2>/dev/null; echo "$each=$?") & done; wait'
  const replies: Reply[] = []
  for (let at = 0; at < endpoints.length; at += connectionsMax) {
    const words = endpoints.slice(at, at + connectionsMax).map(({ ip, port }) => `${ip} ${port}`)
    const lines = (await runInPod(scratch, client, 'sh', '-c', script, 'sh', ...words)).output.split('\n')
    if (lines.some((line) => line.endsWith('=127'))) throw new Error(`image ${scratch.image} lacks nc. Pass --image with a BusyBox image`)
    replies.push(...words.map((word) => (lines.includes(`${word}=0`) ? 'open' : lines.includes(`${word}=1`) ? 'refused' : 'silent')))
  }
  return replies
}

/** Reads the kernel's socket tables in the pod. Returns undefined if that is not possible, for example because the image has no `cat`. */
export async function listenersIn(scratch: Scratch, pod: Pod): Promise<readonly OpenPort[] | undefined> {
  const result = await runInPod(scratch, pod, 'cat', '/proc/net/tcp', '/proc/net/tcp6').catch(() => undefined)
  // Without IPv6 the second file does not exist, so the exit code does not matter.
  return result?.output.includes('local_address') ? listenersOf(result.output) : undefined
}
