/** Uses HTTP/2 pings to detect a dead peer whose socket is still open. */
import type { ClientHttp2Session } from 'node:http2'
import type { Cancel, Clock } from '../clock.js'
import { scaled } from '../timeout-scale.js'

export interface KeepAlive {
  readonly pingEveryMs: number
  /** The session is destroyed if a ping gets no response in this time. */
  readonly pingTimeoutMs: number
  /** If true, the timeout repeats while other data arrives, because the response may be queued behind that data. */
  readonly acceptsAnyData?: boolean
}

export function keepAlive(session: ClientHttp2Session, clock: Clock, { pingEveryMs, pingTimeoutMs, acceptsAnyData }: KeepAlive): Cancel {
  let cancel: Cancel
  const bytesRead = (): number => (acceptsAnyData ? session.socket.bytesRead : 0)
  const next = () => {
    cancel = clock.timer(clock.roughly(pingEveryMs), () => {
      // A hung peer can delay the close of a destroyed session, which must not be pinged.
      if (session.destroyed) return
      let answered = false
      const wait = (bytesBefore: number): void => {
        cancel = clock.timer(scaled(pingTimeoutMs), () =>
          // If this process was busy for that long, the response may have arrived already. Read it first.
          setImmediate(() => {
            if (answered || session.destroyed) return
            if (bytesRead() > bytesBefore) wait(bytesRead())
            else session.destroy(new Error(`no response to an HTTP/2 ping within ${scaled(pingTimeoutMs)} ms`))
          }),
        )
      }
      wait(bytesRead())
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
