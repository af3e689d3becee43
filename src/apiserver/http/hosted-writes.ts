/**
 * Admits only a few writes of the components in the API server's own process in each turn of the event loop. A controller can start
 * hundreds of writes at once, and no client on the network would get a response until all of them had been validated.
 */
import type { Transport, TransportRequest } from '../../client/client.js'
import { perTurn, Turnstile } from './turnstile.js'

export class HostedWrites {
  /** Overdue writes get no higher limit. */
  readonly #turnstile = new Turnstile(undefined, perTurn)
  readonly #gone: AbortSignal

  /** Aborting `gone` rejects the writes that still wait. */
  constructor(gone: AbortSignal) {
    this.#gone = gone
  }

  limit(transport: Transport): Transport {
    return {
      request: (request) => (mayWait(request) ? this.#turn().then(() => transport.request(request)) : transport.request(request)),
      stream: (request) => transport.stream(request),
      close: () => transport.close(),
    }
  }

  #turn(): Promise<void> {
    return new Promise((resolve, reject) => this.#turnstile.pass(() => (this.#gone.aborted ? reject(this.#gone.reason) : resolve())))
  }
}

/** A component must not lose its Lease because of its own backlog. */
function mayWait({ method, path }: TransportRequest): boolean {
  return method !== 'GET' && !path.startsWith('/apis/coordination.k8s.io/')
}
