import { expect, it } from 'vitest'
import { isPipe, socketPath, socketUrl } from './local-socket.js'

it.each([
  ['/home/Ada L/store.sock', 'unix:///home/Ada L/store.sock', false],
  ['\\\\.\\pipe\\quorate-1', 'pipe:quorate-1', true],
])('%s is the same socket after it has been a URL', (path, url, pipe) => {
  expect(socketUrl(path)).toBe(url)
  expect(socketPath(url)).toBe(path)
  expect(isPipe(path)).toBe(pipe)
})

it('an address in the network is no local socket', () => {
  expect(socketPath('https://127.0.0.1:2379')).toBeUndefined()
})
