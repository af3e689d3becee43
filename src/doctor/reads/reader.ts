/**
 * Sends the requests of one run. It bounds their concurrency and records those that fail. It never throws ConnectionError, so a request
 * without a response loses only its own data. The client below it honors Retry-After.
 */
import { timeout } from '../../api/status.js'
import { type Client, ConnectionError, type TransportRequest, type TransportResponse } from '../../client/client.js'
import { restClient, statusErrorOf } from '../../client/rest-client.js'
import { RequestSlots } from '../../client/retrying-transport.js'
import { isOutOfReach } from './out-of-reach.js'

/** The limit applies separately to forwarded requests, so that kubelets that hang do not delay the lists. */
export const inFlightMax = 16
/** A busy API server can queue a request for 15 seconds before it starts to work on it. */
const timeoutMs = 30_000
/** A request that the API server forwards to a kubelet hangs if a firewall drops its packets. */
const forwardedTimeoutMs = 5_000
/** If a ping takes longer, the delay is in the link or the API server. */
const promptMs = 1_000
/** The API server serves this path without etcd. Any status shows that it is reachable. */
export const pingPath = '/livez/ping'

export interface FailedRead {
  readonly source: 'api' | 'logs'
  /** The path of the request, or the pod of the log. */
  readonly target: string
  readonly code: number
  readonly message: string
  /** True if the failure leaves the verdict as it is. */
  readonly isExcused?: boolean
}

export type OnProgress = (finished: number, started: number) => void

export class Reader {
  readonly failures: FailedRead[] = []
  /** A client on which a request without a response gets 504 Timeout. */
  readonly client: Client = restClient({
    request: (request) => this.#inSlot(this.#direct, () => this.#request(request)),
    stream: () => Promise.reject(new Error('the doctor opens no stream')),
    close: async () => undefined,
  })
  readonly #server: Client
  readonly #onProgress: OnProgress | undefined
  readonly #direct = new RequestSlots(inFlightMax)
  readonly #forwarded = new RequestSlots(inFlightMax)
  #started = 0
  #finished = 0
  /** Set once the API server itself is silent, so that the queued requests do not each wait for their timeout. */
  #loss: ConnectionError | undefined

  constructor(server: Client, onProgress?: OnProgress) {
    this.#server = server
    this.#onProgress = onProgress
  }

  /**
   * Returns the response to a GET that the API server forwards, or undefined if its target is silent. The request is dropped if
   * `isFutile` returns true when its turn comes.
   */
  forward(path: string, isFutile?: () => boolean): Promise<TransportResponse | undefined> {
    return this.#inSlot(this.#forwarded, async () => {
      if (isFutile?.()) return undefined
      const first = this.#loss ?? (await attempt(this.#server, { method: 'GET', path, timeoutMs: forwardedTimeoutMs }))
      if (!(first instanceof ConnectionError)) return first
      if (!this.#loss && (await responds(this.#server, { timeoutMs: promptMs }))) return undefined
      const second = await this.#send({ method: 'GET', path })
      return second instanceof ConnectionError ? undefined : second
    })
  }

  /** True if the API server stopped responding during the run. */
  get isLost(): boolean {
    return this.#loss !== undefined
  }

  /** Records a response that does not have the requested data. */
  recordFailure(path: string, response: TransportResponse): void {
    const error = errorOf(response)
    if (isOutOfReach(error)) return
    this.failures.push({ source: 'api', target: path.replace(/\?.*/, ''), code: response.status, message: error.message })
  }

  async #request({ headers: { 'user-agent': _, ...headers } = {}, ...request }: TransportRequest): Promise<TransportResponse> {
    const result = await this.#send({ ...request, headers })
    const response = result instanceof ConnectionError ? timeoutResponse(result) : result
    const { status } = response
    const isReadinessReport = status === 500 && request.path.startsWith('/readyz')
    if (status === 401 || status === 429 || (status >= 500 && !isReadinessReport)) this.recordFailure(request.path, response)
    return response
  }

  async #send(request: TransportRequest): Promise<TransportResponse | ConnectionError> {
    const result = this.#loss ?? (await attempt(this.#server, request))
    if (result instanceof ConnectionError && !this.#loss && !(await responds(this.#server))) this.#loss = result
    return result
  }

  async #inSlot<T>(slots: RequestSlots, work: () => Promise<T>): Promise<T> {
    this.#started++
    await slots.enter(undefined)
    try {
      return await work()
    } finally {
      slots.leave()
      this.#finished++
      this.#onProgress?.(this.#finished, this.#started)
    }
  }
}

/** Returns whether the API server responds at all. */
export async function responds(server: Client, limit: Pick<TransportRequest, 'timeoutMs'> = {}): Promise<boolean> {
  return !((await attempt(server, { method: 'GET', path: pingPath, ...limit })) instanceof ConnectionError)
}

/** Returns the response, or the reason that there is none. */
export async function attempt(server: Client, request: TransportRequest): Promise<TransportResponse | ConnectionError> {
  try {
    return await server.raw({ timeoutMs, ...request })
  } catch (error) {
    if (error instanceof ConnectionError) return error
    throw error
  }
}

/** Returns the error that a response stands for. */
export const errorOf = ({ status, body }: TransportResponse): Error => statusErrorOf(status, new TextDecoder().decode(body))

function timeoutResponse({ message }: ConnectionError): TransportResponse {
  return { status: 504, headers: {}, body: new TextEncoder().encode(JSON.stringify({ ...timeout(message).status, message })) }
}
