import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import type { Duplex } from 'node:stream'
import { expect, it, onTestFinished } from 'vitest'
import { streamCommand } from '../runtimes/cri/streaming/commands.js'
import { dialSpdy } from '../runtimes/cri/streaming/spdy.js'
import { acceptSpdyChannels } from './spdy-channels.js'
import { serveCommand } from './streams.js'

/** Serves a command that copies its input to its output and exits with 3. */
async function serveCat(): Promise<string> {
  const cat = async (message: IncomingMessage, socket: Duplex, head: Buffer): Promise<void> => {
    const channels = await acceptSpdyChannels(() => ({ socket, head, message }), ['error', 'stdin', 'stdout'])
    if (!channels) return
    await serveCommand(channels, async ({ stdin, stdout }) => {
      for await (const chunk of stdin) await stdout(chunk)
      return { exitCode: 3 }
    })
  }
  const server = createServer().on('upgrade', (message, socket, head) => void cat(message, socket, head))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`
}

it('carries the input, all of the output and the exit code of a command', async () => {
  const input = Buffer.alloc(4_000_000, 'x')
  let outputBytes = 0
  const count = (chunk: Uint8Array): void => void (outputBytes += chunk.length)
  const stdin = (async function* () {
    yield input
  })()
  const shape = { stdin: true, stdout: true, stderr: false, tty: false }
  expect(await streamCommand(await serveCat(), shape, { stdin, stdout: count, stderr: count })).toEqual({ exitCode: 3 })
  expect(outputBytes).toBe(input.length)
})

it('names its protocol to a client that offers another', async () => {
  await expect(dialSpdy(await serveCat(), ['v2.channel.k8s.io'])).rejects.toThrow('requires the stream protocol v4.channel.k8s.io')
})

it('closes a connection that opens a stream which the request did not announce', async () => {
  const connection = await dialSpdy(await serveCat(), ['v4.channel.k8s.io'])
  connection.open({ streamtype: 'resize' }, { data: () => undefined, end: () => undefined })
  await expect(connection.closed).resolves.toBeDefined()
})
