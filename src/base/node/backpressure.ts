/** Lets the consumer of a stream slow down its source, so that a large transfer is not held in memory. */
import type { Writable } from 'node:stream'

/**
 * The result of a write. The chunk is always accepted, but a promise asks the source to wait before it writes more. The promise resolves
 * when the consumer has room or is gone, and never rejects.
 */
export type Wait = Promise<void> | void

export type Write = (chunk: Uint8Array) => Wait

/** `finish` is included because a stream that has been ended emits no `drain`. */
const drainEvents = ['drain', 'finish', 'close']
/** All writers of a stream share one promise, and therefore one set of listeners. */
const drains = new WeakMap<Writable, Promise<void>>()
const probeIntervalMs = 1000

export function drained(stream: Writable): Wait {
  if (!stream.writableNeedDrain) return
  const drain =
    drains.get(stream) ??
    new Promise<void>((resolve) => {
      const done = (): void => {
        for (const event of drainEvents) stream.off(event, done)
        drains.delete(stream)
        resolve()
      }
      for (const event of drainEvents) stream.on(event, done)
    })
  drains.set(stream, drain)
  return drain
}

export function writerOf(stream: Writable): Write {
  return (chunk) => {
    if (stream.writable) stream.write(chunk)
    return drained(stream)
  }
}

/** Copies all chunks at the pace of the consumer, and then ends it. */
export async function pump(from: AsyncIterable<Uint8Array> | undefined, to: { write: Write; end(): void }): Promise<void> {
  for await (const chunk of from ?? []) await to.write(chunk)
  to.end()
}

/**
 * Returns a function that pauses `source` until all the waits that it was given are over. A paused socket does not see its peer
 * disconnect, but a write to it fails. `probe` is called regularly during a pause, to write something that the peer ignores.
 */
export function pauser(source: { pause(): void; resume(): void }, probe?: () => void): (wait: Wait) => void {
  let waits = 0
  let probing: NodeJS.Timeout | undefined
  return (wait) => {
    if (!wait) return
    source.pause()
    if (waits++ === 0 && probe) probing = setInterval(probe, probeIntervalMs).unref()
    void wait.then(() => {
      if (--waits > 0) return
      clearInterval(probing)
      source.resume()
    })
  }
}

/** Passes the data of `source` to `write` at the pace of the consumer. */
export function relay(source: NodeJS.ReadableStream, write: Write): void {
  const pauseFor = pauser(source)
  source.on('data', (chunk: Buffer) => pauseFor(write(chunk)))
}
