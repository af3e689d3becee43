/** Gives the requests of an in-process transport the signal and the time limit that they have over HTTPS. */
import { untilAborted } from '../../base/until-aborted.js'
import { TimedOut, type Transport, type TransportRequest, type TransportResponse } from '../../client/client.js'

export function cancelable(transport: Transport): Transport {
  const send = async (request: TransportRequest): Promise<TransportResponse> => {
    const { signal } = request
    signal?.throwIfAborted()
    return signal ? untilAborted(transport.request(request), signal) : transport.request(request)
  }
  return {
    ...transport,
    async request(request) {
      const { timeoutMs, signal } = request
      if (!timeoutMs) return send(request)
      const limit = new AbortController()
      const timer = setTimeout(() => limit.abort(new TimedOut(`no response within ${timeoutMs} ms`)), timeoutMs)
      try {
        return await send({ ...request, signal: signal ? AbortSignal.any([signal, limit.signal]) : limit.signal })
      } finally {
        clearTimeout(timer)
      }
    },
  }
}
