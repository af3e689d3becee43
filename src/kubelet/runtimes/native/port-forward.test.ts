import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { afterEach, expect, test } from 'vitest'
import { SpdyConnection } from '../cri/streaming/spdy.js'
import { forwardStreams } from './port-forward.js'

const servers: Server[] = []

afterEach(() => {
  for (const server of servers.splice(0)) server.close()
})

async function listen(serve: (socket: Socket) => void): Promise<number> {
  const server = createServer({ allowHalfOpen: true }, serve)
  servers.push(server)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return (server.address() as AddressInfo).port
}

/** Sends one word to `port`, and returns the contents of the data and error streams. */
async function ask(client: SpdyConnection, requestid: string, port: number): Promise<{ data: string; error: string }> {
  const answer = { data: '', error: '' }
  const read = (streamtype: 'data' | 'error', word: string) =>
    new Promise<void>((resolve) => {
      const take = (chunk: Uint8Array) => void (answer[streamtype] += Buffer.from(chunk).toString())
      const stream = client.open({ streamtype, port: String(port), requestid }, { data: take, end: resolve })
      if (word) void stream.write(Buffer.from(word))
      stream.end()
    })
  await Promise.all([read('error', ''), read('data', 'hello')])
  return answer
}

test('forwards concurrent connections, and reports a refused one on its own error stream', async () => {
  const echo = await listen((socket) => socket.pipe(socket))
  const kubelet = await listen((socket) => {
    const write = (chunk: Uint8Array) => void socket.write(chunk)
    void forwardStreams({ incoming: socket, write, end: () => void socket.end() })
  })
  const client = new SpdyConnection(connect(kubelet, '127.0.0.1'), new Uint8Array())
  const answers = await Promise.all([ask(client, '0', echo), ask(client, '1', 1), ask(client, '2', echo)])
  expect(answers).toEqual([
    { data: 'hello', error: '' },
    { data: '', error: expect.stringContaining('cannot connect to port 1') },
    { data: 'hello', error: '' },
  ])
  client.close()
  await client.closed
})

test('malformed headers close only the connection', async () => {
  const kubelet = await listen((socket) => {
    void forwardStreams({ incoming: socket, write: (chunk) => void socket.write(chunk), end: () => void socket.end() })
  })
  const client = connect(kubelet, '127.0.0.1')
  client.write(Buffer.from('80030001000000100000000100000000000078f9e3c6a7c2ffff', 'hex'))
  await new Promise<void>((resolve) => client.resume().once('end', resolve))
  client.destroy()
})

test('forwards only open ports on a machine that the cluster shares with its user', async () => {
  const [open, closed] = [await listen((socket) => socket.pipe(socket)), await listen((socket) => socket.pipe(socket))]
  const localPorts = { isOpen: (port: number) => port === open, howToOpen: () => 'list it', trustsCaBundles: true }
  const kubelet = await listen((socket) => {
    void forwardStreams({ incoming: socket, write: (chunk) => void socket.write(chunk), end: () => void socket.end() }, localPorts)
  })
  const client = new SpdyConnection(connect(kubelet, '127.0.0.1'), new Uint8Array())
  expect(await Promise.all([ask(client, '0', open), ask(client, '1', closed)])).toEqual([
    { data: 'hello', error: '' },
    { data: '', error: expect.stringContaining('To forward it, list it') },
  ])
  client.close()
})
