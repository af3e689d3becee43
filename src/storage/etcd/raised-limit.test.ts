import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { isRaisedForJson } from './raised-limit.js'

async function member(page: string): Promise<string> {
  const server = createServer(({ url }, response) => response.end(url === '/debug/vars' ? page : '')).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

const started = (...args: string[]): string => JSON.stringify({ cmdline: ['etcd', ...args] })
const own = '--max-request-bytes=8400000'

it.each([
  [[started(own)], true],
  [[started()], false],
  [[started(own, '--max-request-bytes=4194304')], false],
  [['404 page not found', '{}', started(own)], true],
  [['404 page not found'], false],
])('with the pages %j, the limit is the one for JSON: %s', async (pages, expected) => {
  expect(await isRaisedForJson(await Promise.all(pages.map(member)), { timeoutMs: 5_000 })).toBe(expected)
})
