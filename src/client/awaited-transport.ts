/** The way to a cluster before there is one: requests wait for it, each no longer than it would for its answer. */
import type { Clock } from '../base/clock.js'
import { ConnectionError, type Transport, type TransportRequest } from './client.js'

/** As long as a transport that is there waits for an answer. */
const waitMsDefault = 70_000

export function awaitedTransport(coming: Promise<Transport>, clock: Clock): Transport {
  // Requests say why it does not come.
  coming.catch(() => undefined)
  const arrival = ({ signal, timeoutMs = waitMsDefault }: TransportRequest) =>
    new Promise<Transport>((resolve, reject) => {
      const onAbort = () => reject(signal?.reason as Error)
      const cancel = clock.timer(timeoutMs, () =>
        reject(new ConnectionError(`timed out after ${timeoutMs} ms waiting for a connection to the cluster`)),
      )
      if (signal?.aborted) onAbort()
      else signal?.addEventListener('abort', onAbort, { once: true })
      coming.then(resolve, reject).finally(() => {
        cancel()
        signal?.removeEventListener('abort', onAbort)
      })
    })
  return {
    request: async (request) => (await arrival(request)).request(request),
    stream: async (request) => (await arrival(request)).stream(request),
    close: () =>
      coming.then(
        (transport) => transport.close(),
        () => undefined,
      ),
  }
}
