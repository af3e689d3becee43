/** Credentials that have to be fetched and that expire: those of exec plugins and of the oidc auth provider. */
import type { Clock } from '../../base/clock.js'
import type { Transport, TransportRequest, TransportStream } from '../client.js'

export interface Credentials {
  readonly token?: string
  readonly cert?: string
  readonly key?: string
  /** Without it, the credentials are used until the server rejects them. */
  readonly expiresAtMs?: number
}

/** Caches credentials. Concurrent requests share one fetch, so a plugin prompts only once. */
export class CredentialSource {
  readonly #fetch: (clock: Clock) => Promise<Credentials>
  #latest: Credentials | undefined
  #isRejected = false
  #fetching: Promise<Credentials> | undefined

  constructor(fetch: (clock: Clock) => Promise<Credentials>) {
    this.#fetch = fetch
  }

  /** The credentials that were fetched last. */
  get latest(): Credentials | undefined {
    return this.#latest
  }

  /** Returns the cached credentials, or fetches new ones if those have expired or were rejected. */
  async get(clock: Clock): Promise<Credentials> {
    const latest = this.#latest
    if (latest && !this.#isRejected && clock.now() < (latest.expiresAtMs ?? Number.POSITIVE_INFINITY)) return latest
    this.#fetching ??= this.#fetch(clock)
      .then((fetched) => {
        this.#isRejected = false
        return (this.#latest = fetched)
      })
      .finally(() => {
        this.#fetching = undefined
      })
    return this.#fetching
  }

  reject(credentials: Credentials): void {
    if (credentials === this.#latest) this.#isRejected = true
  }
}

/**
 * Brings the credentials up to date before each request; `wire` must send `source.latest`. After a 401 it fetches new credentials and, if
 * they differ, sends the request once more.
 */
export function refreshingTransport(wire: Transport, source: CredentialSource, clock: Clock): Transport {
  async function exchange<R extends { readonly status: number }>(
    { signal }: TransportRequest,
    send: () => Promise<R>,
    buffered: (response: R) => Promise<R> | R = (response) => response,
  ): Promise<R> {
    const used = await unlessAborted(source.get(clock), signal)
    const response = await send()
    if (response.status !== 401) return response
    const rejection = await buffered(response)
    source.reject(used)
    const fresh = await unlessAborted(source.get(clock), signal)
    return fresh.token === used.token && fresh.cert === used.cert ? rejection : send()
  }
  return {
    request: (request) => exchange(request, () => wire.request(request)),
    stream: (request) => exchange(request, () => wire.stream(request), drained),
    close: () => wire.close(),
  }
}

/** Reads a response to its end, which frees its connection whether or not the caller gets to see it. */
async function drained(response: TransportStream): Promise<TransportStream> {
  const chunks: Uint8Array[] = []
  for await (const chunk of response.body) chunks.push(chunk)
  async function* body(): AsyncIterable<Uint8Array> {
    yield* chunks
  }
  return { ...response, body: body() }
}

function unlessAborted<T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (!signal) return promise
  return new Promise((resolve, reject) => {
    const onAbort = () => reject(signal.reason as Error)
    if (signal.aborted) onAbort()
    else signal.addEventListener('abort', onAbort, { once: true })
    void promise.then(resolve, reject).finally(() => signal.removeEventListener('abort', onAbort))
  })
}
