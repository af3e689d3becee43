import { createServer, request } from 'node:http'
import { connect, type NetConnectOpts } from 'node:net'
import { expect, test } from 'vitest'
import { dialText } from './dial-text.js'

const failure = (options: NetConnectOpts) => new Promise<Error>((resolve) => connect(options).once('error', resolve))

test('formats connection errors as Go does', async () => {
  const port = 1
  expect(dialText(await failure({ host: '127.0.0.1', port }), { host: '10.0.0.1', port })).toBe(
    'dial tcp 10.0.0.1:1: connect: connection refused',
  )
  expect(dialText(await failure({ host: '127.0.0.1', port }), { host: 'fd00::1', port })).toBe(
    'dial tcp [fd00::1]:1: connect: connection refused',
  )
  expect(dialText(await failure({ host: 'localhost', family: 4, port }), { host: 'localhost', port })).toBe(
    'dial tcp 127.0.0.1:1: connect: connection refused',
  )
  const socketPath = '/no/such.sock'
  expect(dialText(await failure({ path: socketPath }), { socketPath })).toBe('dial unix /no/such.sock: connect: no such file or directory')
  const unknown = Object.assign(new Error('getaddrinfo'), { code: 'ENOTFOUND', syscall: 'getaddrinfo' })
  expect(dialText(unknown, { host: 'nobody', port })).toBe('dial tcp: lookup nobody: no such host')
})

test('reports EOF if the server closes the connection without a response', async () => {
  const server = createServer(({ socket }) => socket.destroy())
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as { port: number }
  const hungUp = await new Promise<Error>((resolve) => request({ host: '127.0.0.1', port }).once('error', resolve).end())
  expect(dialText(hungUp, { host: '127.0.0.1', port })).toBe('EOF')
  server.close()
})
