import type { Socket } from 'node:net'

/** The replay limit, which is more than a large TLS ClientHello needs. Beyond it, the connection is not retried on another backend. */
const heldBytesMax = 65_536

/**
 * Forwards the client's data to a backend until it responds. Resolves with false if the backend closes without sending anything, so that
 * another one can be tried. `sent` keeps the client's data for that replay.
 */
export function firstAnswer(client: Socket, upstream: Socket, sent: Buffer[]): Promise<boolean> {
  return new Promise((resolve) => {
    for (const chunk of sent) upstream.write(chunk)
    const onClientData = (chunk: Buffer) => {
      sent.push(chunk)
      upstream.write(chunk)
      if (sent.reduce((sum, { length }) => sum + length, 0) > heldBytesMax) finish(true)
    }
    const onAnswer = (chunk: Buffer) => {
      client.write(chunk)
      finish(true)
    }
    const onSilence = () => finish(false)
    const onClientEnd = () => finish(true)
    const finish = (answered: boolean) => {
      client.off('data', onClientData).off('end', onClientEnd).off('close', onClientEnd).pause()
      upstream.off('data', onAnswer).off('end', onSilence).off('close', onSilence).pause()
      resolve(answered)
    }
    client.on('data', onClientData).once('end', onClientEnd).once('close', onClientEnd).resume()
    upstream.on('data', onAnswer).once('end', onSilence).once('close', onSilence)
  })
}
