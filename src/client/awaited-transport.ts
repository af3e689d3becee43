/** A transport for a connection that does not exist yet. Each request waits for the connection, up to its own timeout. */
import type { Clock } from '../base/clock.js'
import { ConnectionError, type Transport, type TransportRequest } from './client.js'

/** Matches the response timeout of the HTTPS transport. */
const waitMsDefault = 70_000

export function awaitedTransport(pending: Promise<Transport>, clock: Clock): Transport {
  // Each request reports the failure.
  pending.catch(() => undefined)
  const arrival = ({ signal, timeoutMs = waitMsDefault }: TransportRequest) =>
    new Promise<Transport>((resolve, reject) => {
      const onAbort = () => reject(signal?.reason as Error)
      const cancel = clock.timer(timeoutMs, () =>
        reject(new ConnectionError(`timed out after ${timeoutMs} ms waiting for a connection to the cluster`)),
      )
      if (signal?.aborted) onAbort()
      else signal?.addEventListener('abort', onAbort, { once: true })
      pending.then(resolve, reject).finally(() => {
        cancel()
        signal?.removeEventListener('abort', onAbort)
      })
    })
  return {
    request: async (request) => (await arrival(request)).request(request),
    stream: async (request) => (await arrival(request)).stream(request),
    close: () =>
      pending.then(
        (transport) => transport.close(),
        () => undefined,
      ),
  }
}
