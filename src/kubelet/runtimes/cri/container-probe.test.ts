import { createSecureServer, createServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { realClock } from '../../../base/real-clock.js'
import { createCa } from '../../../pki/certificates.js'
import { containerProbe } from './container-probe.js'

const probe = containerProbe({ clock: realClock(), runtime: {}, network: async () => undefined })
const ask = (port: number, mode?: 'TLS') =>
  probe({ kind: 'Liveness', uid: 'u', podIp: '127.0.0.1', timeoutMs: 1_000, container: { name: 'main' }, probe: { grpc: { port, mode } } })

test('exec probes expand the variables in the container spec', async () => {
  const ran: string[] = []
  const runtime = {
    execSync: async (_: string, __: string, command: readonly string[]) => {
      ran.push(...command)
      return { exitCode: 0, stdout: new Uint8Array(), stderr: new Uint8Array() }
    },
  }
  const byCommand = containerProbe({ clock: realClock(), runtime, network: async () => undefined })
  const container = { name: 'main', env: [{ name: 'PORT', value: '80' }] }
  const exec = { command: ['check', '$(PORT)', '$(OTHER)'] }
  await byCommand({ kind: 'Liveness', uid: 'u', podIp: '', timeoutMs: 1_000, container, probe: { exec } })
  expect(ran).toEqual(['check', '80', '$(OTHER)'])
})

test("a gRPC probe fails with upstream's messages", async () => {
  const statuses = [{ 'grpc-status': '12', 'grpc-message': 'unknown service grpc.health.v1.Health' }]
  const server = createServer().on('stream', (stream) => {
    const status = statuses.shift()
    if (status) stream.respond({ ':status': 200, ...status }, { endStream: true })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  await expect(ask(port)).rejects.toThrow(
    'error: this server does not implement the grpc health protocol (grpc.health.v1.Health): unknown service grpc.health.v1.Health',
  )
  await expect(ask(port)).rejects.toThrow('timeout: health rpc did not complete within 1s')
  await new Promise((resolve) => server.close(resolve))
  await expect(ask(port)).rejects.toThrow(new RegExp(`^error: failed to connect service at "127.0.0.1:${port}": .*connection refused`))
})

test.each([
  ['TLS', undefined],
  [undefined, 'TLS'],
] as const)('a gRPC probe passes in the mode %s of its server, and fails in the other', async (mode, other) => {
  const server = mode ? createSecureServer(await createCa('untrusted', { nowMs: 0 })) : createServer()
  server.on('stream', (stream) => {
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true })
    stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }))
    stream.end(Uint8Array.of(0, 0, 0, 0, 2, 8, 1))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const { port } = server.address() as AddressInfo
  await ask(port, mode)
  await expect(ask(port, other)).rejects.toThrow('error: failed to connect service')
})
