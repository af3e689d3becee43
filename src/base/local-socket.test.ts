import { expect, it } from 'vitest'
import { isPipe, socketPath, socketUrl } from './local-socket.js'

it.each([
  ['/home/Ada L/store.sock', 'unix:///home/Ada L/store.sock', false],
  ['\\\\.\\pipe\\quorate-1', 'pipe:quorate-1', true],
])('%s round-trips through its URL', (path, url, pipe) => {
  expect(socketUrl(path)).toBe(url)
  expect(socketPath(url)).toBe(path)
  expect(isPipe(path)).toBe(pipe)
})

it('a network address is not a local socket', () => {
  expect(socketPath('https://127.0.0.1:2379')).toBeUndefined()
})
