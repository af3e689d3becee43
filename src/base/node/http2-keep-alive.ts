/** Uses HTTP/2 pings to detect a dead peer whose socket is still open. */
import type { ClientHttp2Session } from 'node:http2'
import type { Cancel, Clock } from '../clock.js'
import { scaled } from '../timeout-scale.js'

export interface KeepAlive {
  readonly pingEveryMs: number
  /** The session is destroyed if a ping gets no response in this time. */
  readonly pingTimeoutMs: number
}

export function keepAlive(session: ClientHttp2Session, clock: Clock, { pingEveryMs, pingTimeoutMs }: KeepAlive): Cancel {
  let cancel: Cancel
  const next = () => {
    cancel = clock.timer(clock.roughly(pingEveryMs), () => {
      // A hung peer can delay the close of a destroyed session, which must not be pinged.
      if (session.destroyed) return
      let answered = false
      cancel = clock.timer(scaled(pingTimeoutMs), () =>
        // If this process was busy for that long, the response may have arrived already. Read it first.
        setImmediate(() => {
          if (!answered) session.destroy(new Error(`no response to an HTTP/2 ping within ${scaled(pingTimeoutMs)} ms`))
        }),
      )
      session.ping((error) => {
        answered = true
        if (error) return
        cancel()
        next()
      })
    })
  }
  next()
  return () => cancel()
}
