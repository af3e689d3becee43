import { createServer, type Server } from 'node:net'
import { afterEach, expect, it } from 'vitest'
import { connectHttp2 } from './http2-connect.js'

let server: Server | undefined
afterEach(() => void server?.close())

it('aborting a pending connection closes the session with the given cause', async () => {
  const silent = createServer((socket) => socket.on('error', () => undefined))
  server = silent
  await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve))
  const address = silent.address()
  const { session, giveUp } = connectHttp2(`https://127.0.0.1:${typeof address === 'object' ? address?.port : 0}`, {})
  const error = new Promise((resolve) => session.once('error', resolve))
  const closed = new Promise<void>((resolve) => session.once('close', resolve))
  giveUp('no connection within 2 s')
  await expect(error).resolves.toMatchObject({ message: 'no connection within 2 s' })
  await closed
})
