import { once } from 'node:events'
import { createServer, type Server } from 'node:https'
import type { AddressInfo } from 'node:net'
import { promisify } from 'node:util'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { createCa, createLeaf, type KeyPair } from '../pki/certificates.js'
import { readyzCheck } from './readyz.js'

const signal = () => AbortSignal.timeout(5_000)
/** No test binds this port, whereas a port that was just freed could be reused. */
const refusing = { name: 'b', host: '127.0.0.1', port: 1 }

describe('the health check of an API server', () => {
  let ca: KeyPair
  let server: Server
  let connections = 0
  let ending: AbortController
  let answer: { status: number; body: string; chunked?: boolean } | 'nothing'
  beforeEach(async () => {
    const nowMs = Date.now()
    ca = await createCa('kubernetes', { nowMs })
    const leaf = await createLeaf(ca, { commonName: 'a', usages: ['server'], ipAddresses: ['127.0.0.1'], nowMs })
    answer = { status: 200, body: 'ok' }
    connections = 0
    ending = new AbortController()
    server = createServer(leaf, (request, response) => {
      if (answer === 'nothing' || request.url !== '/readyz') return
      response.writeHead(answer.status, answer.chunked ? {} : { 'content-length': answer.body.length })
      response.end(answer.body)
    })
    server.on('secureConnection', () => connections++)
    server.listen(0, '127.0.0.1')
    await once(server, 'listening')
  })
  afterEach(() => {
    ending.abort()
    server.closeAllConnections()
    server.close()
  })
  const backend = () => ({ name: 'a', host: '127.0.0.1', port: (server.address() as AddressInfo).port })

  it('passes only with 200, and reuses one connection', async () => {
    const check = readyzCheck(ca.cert, { keepUntil: ending.signal })
    expect(await check(backend(), signal())).toBe('ready')
    answer = { status: 500, body: '[-]etcd failed: reason withheld\n'.repeat(50) }
    expect(await check(backend(), signal())).toBe('failing')
    answer = { status: 500, body: '[+]etcd ok\n[-]shutdown failed: reason withheld\nreadyz check failed\n' }
    expect(await check(backend(), signal())).toBe('leaving')
    answer = { status: 200, body: 'ok' }
    expect(await check(backend(), signal())).toBe('ready')
    expect(connections).toBe(1)
  })

  it('uses a new connection after each response of unknown length', async () => {
    const check = readyzCheck(ca.cert, { keepUntil: ending.signal })
    answer = { status: 200, body: 'ok', chunked: true }
    expect(await check(backend(), signal())).toBe('ready')
    expect(await check(backend(), signal())).toBe('ready')
    expect(connections).toBe(2)
  })

  it('reconnects after the server has closed the connection', async () => {
    const check = readyzCheck(ca.cert, { keepUntil: ending.signal })
    expect(await check(backend(), signal())).toBe('ready')
    server.closeAllConnections()
    await check(backend(), signal()).catch(() => undefined)
    expect(await check(backend(), signal())).toBe('ready')
  })

  it('closes its connections on abort, so that the process can exit', async () => {
    const check = readyzCheck(ca.cert, { keepUntil: ending.signal })
    expect(await check(backend(), signal())).toBe('ready')
    answer = 'nothing'
    const underWay = check(backend(), signal())
    ending.abort()
    await expect(underWay).rejects.toThrow()
    await vi.waitFor(async () => expect(await promisify(server.getConnections.bind(server))()).toBe(0), { interval: 2 })
  })

  it('rejects for an untrusted certificate, a refused connection and a hung server', async () => {
    const stranger = await createCa('kubernetes', { nowMs: Date.now() })
    await expect(readyzCheck(stranger.cert)(backend(), signal())).rejects.toThrow()
    answer = 'nothing'
    await expect(readyzCheck(ca.cert)(backend(), AbortSignal.timeout(50))).rejects.toThrow('the health check timed out')
    await expect(readyzCheck(ca.cert)(refusing, signal())).rejects.toThrow(/ECONNREFUSED/)
  })
})
