import { expect, it } from 'vitest'
import { tar } from './tar.js'

it('keeps a path and a link target of 100 bytes whole', () => {
  const [path, target] = ['p'.repeat(100), 't'.repeat(100)]
  const archive = Buffer.from(tar([{ path, target }]))
  expect([archive.toString('utf8', 0, 100), archive.toString('utf8', 157, 257)]).toEqual([path, target])
})

it.each([
  ['a long path', { path: 'p'.repeat(101) }],
  ['a path that is long only in bytes', { path: 'ä'.repeat(51) }],
  ['a long link target', { path: 'link', target: 't'.repeat(101) }],
])('rejects %s instead of cutting it', (_, file) => {
  expect(() => tar([file])).toThrow('is longer than 100 bytes')
})
