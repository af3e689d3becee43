/** Runs exec, httpGet and sleep (KEP-3960) lifecycle hooks. */
import type { AnyContainer } from '../../../api/pods/containers.js'
import { request as httpRequest } from 'node:http'
import { request as httpsRequest } from 'node:https'
import type { Clock } from '../../../base/clock.js'
import { messageOf } from '../../../base/errors.js'
import type { HTTPGetAction, LifecycleHandler } from '../../../api/types/core-v1.js'
import { kubernetesMinor } from '../../../api/version.js'
import { findPort } from '../../pods/containers.js'

export interface HookTarget {
  /** The pod's name for error messages. */
  readonly pod?: string
  readonly container: Pick<AnyContainer, 'name' | 'ports'>
  readonly podIp: string
  exec(
    command: readonly string[],
    timeoutMs: number,
  ): Promise<{ readonly stdout: Uint8Array; readonly stderr: Uint8Array; readonly exitCode: number }>
}

/** A hook's output is truncated to this length in errors. */
const outputMax = 1024
/** Upstream's timeout for an HTTP hook. */
const httpTimeoutMs = 30_000
/** OpenSSL's messages for a server that responds without TLS. */
const notTls = /wrong version number|packet length too long/

/** Runs a hook, and rejects with upstream's message if it fails. */
export async function runHook(handler: LifecycleHandler, target: HookTarget, clock: Clock, timeoutMs: number): Promise<void> {
  const { exec, httpGet, sleep } = handler
  const failed = (what: string) => (error: unknown) => {
    const where = `Container "${target.container.name}"${target.pod === undefined ? '' : ` in Pod "${target.pod}"`}`
    throw new Error(`${what} for ${where} failed - error: ${messageOf(error)}`, { cause: error })
  }
  if (exec)
    await runCommand(exec.command ?? [], target, timeoutMs).catch(failed(`Exec lifecycle hook ([${(exec.command ?? []).join(' ')}])`))
  else if (httpGet)
    await runHttpHook(httpGet, target, Math.min(timeoutMs, httpTimeoutMs)).catch(failed(`HTTP lifecycle hook (${httpGet.path ?? ''})`))
  else if (sleep) await clock.sleep(Math.min((sleep.seconds ?? 0) * 1000, timeoutMs))
  else throw new Error('invalid handler: tcpSocket is not supported in lifecycle hooks')
}

async function runCommand(command: readonly string[], target: HookTarget, timeoutMs: number): Promise<void> {
  const { exitCode, stdout, stderr } = await target.exec(command, timeoutMs).catch((error: unknown) => {
    throw new Error(`${messageOf(error)}, message: ""`, { cause: error })
  })
  if (exitCode === 0) return
  const [wrong, all] = [stderr, Buffer.concat([stdout, stderr])].map((bytes) => Buffer.from(bytes).toString('utf8').slice(0, outputMax))
  throw new Error(`command '${command.join(' ')}' exited with ${exitCode}: ${wrong}, message: ${JSON.stringify(all)}`)
}

/** As in Kubernetes, any response is a success, and an HTTPS hook falls back to HTTP without its credentials. */
async function runHttpHook(action: HTTPGetAction, target: HookTarget, timeoutMs: number): Promise<void> {
  try {
    await sendRequest(action, target, timeoutMs)
  } catch (error) {
    if (!notTls.test(messageOf(error))) throw error
    const httpHeaders = (action.httpHeaders ?? []).filter(({ name }) => name.toLowerCase() !== 'authorization')
    await sendRequest({ ...action, scheme: 'HTTP', httpHeaders }, target, timeoutMs).catch(() => Promise.reject(error as Error))
  }
}

function sendRequest(
  { host, port, path = '/', scheme, httpHeaders = [] }: HTTPGetAction,
  { container, podIp }: HookTarget,
  timeoutMs: number,
): Promise<void> {
  const number = findPort(container, port)
  if (number === undefined) return Promise.reject(new Error(`port "${port}" not found`))
  const headers = Object.fromEntries(httpHeaders.map(({ name, value }) => [name, value]))
  const send = scheme === 'HTTPS' ? httpsRequest : httpRequest
  return new Promise((resolve, reject) => {
    const options = {
      host: host || podIp,
      port: number,
      path: path.startsWith('/') ? path : `/${path}`,
      headers: { 'user-agent': `kube-lifecycle/1.${kubernetesMinor}`, ...headers },
      timeout: timeoutMs,
    }
    const outgoing = send({ ...options, rejectUnauthorized: false }, (response) => {
      response.resume()
      resolve()
    })
    outgoing.once('timeout', () => outgoing.destroy(new Error('i/o timeout')))
    outgoing.once('error', reject)
    outgoing.end()
  })
}
