/** One API server for a benchmark, with its store in another process and a namespace for pods. */
import { adminToken, type CommandOf, ControlPlane } from '../test/support/kubernetes/control-plane.js'
import { quorateCommands } from './commands.js'
import { Caller } from './http2-caller.js'
import { clock, command, secondsSince } from './processes.js'

export const namespace = '/api/v1/namespaces/bench'

export interface ServedApi {
  readonly url: string
  readonly pid: number
  readonly storePid: number
  /** A client with the permissions of an administrator. */
  readonly caller: Caller
  readonly readySeconds: number
  /** Replaces this API server with a new one on the same store. */
  restart(): Promise<ServedApi>
}

export async function withServedApi<T>(work: (api: ServedApi) => Promise<T>, commandOf: CommandOf = quorateCommands(command)): Promise<T> {
  const plane = new ControlPlane(commandOf)
  let caller: Caller | undefined
  const serve = async (start: () => Promise<void>): Promise<ServedApi> => {
    caller?.close()
    const startedAtMs = clock.monotonic()
    await start()
    const url = plane.urls[0] as string
    caller = new Caller(url, adminToken)
    return {
      url,
      pid: plane.pids('kube-apiserver')[0] as number,
      storePid: plane.pids('etcd')[0] as number,
      caller,
      readySeconds: secondsSince(startedAtMs),
      restart: () => serve(() => plane.restartApi()),
    }
  }
  try {
    await plane.prepare()
    const api = await serve(() => plane.startApi(1))
    const json = (kind: string, name: string) => JSON.stringify({ apiVersion: 'v1', kind, metadata: { name } })
    await api.caller.request('POST', '/api/v1/namespaces', json('Namespace', 'bench'))
    await api.caller.request('POST', `${namespace}/serviceaccounts`, json('ServiceAccount', 'default'))
    return await work(api)
  } finally {
    caller?.close()
    await plane.close()
  }
}
