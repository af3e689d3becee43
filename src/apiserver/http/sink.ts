export interface Sink {
  write(chunk: Uint8Array, written?: (error?: Error | null) => void): boolean
  end(chunk?: Uint8Array): unknown
  once(event: 'drain' | 'close', fn: () => void): unknown
  off(event: 'drain' | 'close', fn: () => void): unknown
  readonly destroyed: boolean
  readonly writableEnded: boolean
  readonly writableLength: number
}

/** The buffered bytes at which a client counts as slow. With the Node.js default of 16 KiB, a busy watch would wait after every write. */
export const aheadBytesMax = 512 * 1024

export function write(sink: Sink, chunk: Uint8Array): boolean {
  return sink.destroyed || sink.writableEnded || sink.write(chunk) || sink.writableLength < aheadBytesMax
}

/** Resolves on 'drain' and rejects on 'close'. It removes both listeners, because a busy watch waits thousands of times. */
export function drained(sink: Sink): Promise<void> {
  return new Promise((resolve, reject) => {
    const onDrain = () => {
      sink.off('close', onClose)
      resolve()
    }
    const onClose = () => {
      sink.off('drain', onDrain)
      reject(new Error('the client closed the connection'))
    }
    if (sink.destroyed) return onClose()
    sink.once('drain', onDrain)
    sink.once('close', onClose)
  })
}
