export interface Sink {
  write(chunk: Uint8Array): boolean
  end(): unknown
  once(event: 'drain' | 'close', fn: () => void): unknown
  off(event: 'drain' | 'close', fn: () => void): unknown
  readonly destroyed: boolean
  readonly writableEnded: boolean
  readonly writableLength: number
}

/** What may be on its way to a reader before he counts as slow. By node's own mark, 16 KiB, every write of a busy watch is waited for. */
export const aheadBytesMax = 512 * 1024

export function write(sink: Sink, chunk: Uint8Array): boolean {
  return sink.destroyed || sink.writableEnded || sink.write(chunk) || sink.writableLength < aheadBytesMax
}

/** Rejects when the reader goes instead. Leaves no listener behind: a busy watch waits thousands of times. */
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
