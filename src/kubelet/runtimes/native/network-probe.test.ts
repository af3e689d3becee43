import { createServer } from 'node:http'
import { createServer as createHttp2Server } from 'node:http2'
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { afterEach, describe, expect, it } from 'vitest'
import type { ProbeTarget } from '../../probes/prober.js'
import { networkProbe, type NetworkProbeOptions } from './network-probe.js'

const closers: (() => void)[] = []
afterEach(() => {
  for (const close of closers.splice(0)) close()
})

function serverAnswering(status: number, headers: Record<string, string> = {}): Promise<number> {
  return listen(createServer(({ url }, response) => response.writeHead(url === '/broken' ? 500 : status, headers).end()))
}

async function listen(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  closers.push(() => server.close())
  return (server.address() as AddressInfo).port
}

function prober(options: NetworkProbeOptions = {}) {
  const probe = networkProbe(options)
  closers.push(() => probe.close())
  return probe
}

const target = (kind: ProbeTarget['kind'], port: number, timeoutMs = 1_000): ProbeTarget => ({
  kind,
  podIp: '127.0.0.1',
  timeoutMs,
  uid: 'u',
  container: { name: 'main' },
  probe: { httpGet: { path: '/readyz', port } },
})

describe('probes over the network', () => {
  it('pass from 200 to 399 and name any other status', async () => {
    await prober().probe(target('Readiness', await serverAnswering(204)))
    const failed = prober().probe(target('Readiness', await serverAnswering(503)))
    await expect(failed).rejects.toThrow('HTTP probe failed with statuscode: 503')
  })

  it('fail for a workload that has stopped listening but keeps its connections', async () => {
    const server = createServer((_, response) => response.end())
    server.closeIdleConnections = () => undefined
    const [probes, liveness] = [prober(), target('Liveness', await listen(server))]
    await probes.probe(liveness)
    server.close()
    await setImmediate()
    await expect(probes.probe(liveness)).rejects.toThrow('connection refused')
  })

  it('reconnect if a component closes the connection that they share', async () => {
    const sockets: unknown[] = []
    const server = createServer(({ socket }, response) => (sockets.push(socket) === 2 ? socket.destroy() : response.end()))
    const [probes, liveness] = [prober(), { ...target('Liveness', await listen(server)), isComponent: true }]
    await probes.probe(liveness)
    // The agent takes the connection back after the probe has resolved.
    await setImmediate()
    await probes.probe(liveness)
    expect(sockets.map((socket) => socket === sockets[0])).toEqual([true, true, false])
  })

  it('follow redirects only on the same host', async () => {
    const to = async (location: string) => prober().probe(target('Readiness', await serverAnswering(302, { location })))
    await expect(to('/broken')).rejects.toThrow('HTTP probe failed with statuscode: 500')
    await expect(to('/readyz')).rejects.toThrow('stopped after 10 redirects')
    await expect(to('http://elsewhere.example/broken')).resolves.toBe('Probe terminated redirects, Response body: ')
  })

  it("report connection errors with upstream's messages", async () => {
    const refused = 'dial tcp 127.0.0.1:1: connect: connection refused'
    await expect(prober().probe(target('Readiness', 1))).rejects.toThrow(`Get "http://127.0.0.1:1/readyz": ${refused}`)
    await expect(prober().probe({ ...target('Readiness', 1), probe: { tcpSocket: { port: 1 } } })).rejects.toThrow(refused)
  })

  it("check an in-process server's readiness directly, and its liveness over the network", async () => {
    const port = await serverAnswering(500)
    const asked: string[] = []
    const check = async (path: string) => {
      asked.push(path)
      return 200
    }
    const probe = prober({ hosted: (address) => (address === `127.0.0.1:${port}` ? check : undefined) })
    await probe.probe(target('Readiness', port))
    expect(asked).toEqual(['/readyz'])
    await expect(probe.probe(target('Liveness', port))).rejects.toThrow('500')
  })

  it('time out for an in-process server', async () => {
    const probe = prober({ hosted: () => () => new Promise<number>(() => undefined) })
    await expect(probe.probe(target('Readiness', 1, 10))).rejects.toThrow('context deadline exceeded')
  })
})

it.each(['httpGet', 'tcpSocket'])('a %s probe resolves a named port, and has no result for an unknown name', async (type) => {
  const container = { name: 'main', ports: [{ name: 'web', containerPort: await serverAnswering(200) }] }
  const probe = (port: string) => prober().probe({ ...target('Liveness', 0), container, probe: { [type]: { port } } })
  await probe('web')
  await expect(probe('admin')).rejects.toMatchObject({ name: 'ProbeUnavailableError', message: 'port "admin" not found' })
})

describe('probes with the protocol HTTP2', () => {
  const probe = (port: number, path: string, timeoutMs = 5_000) => {
    const httpHeaders = [
      { name: 'Host', value: 'shop.example' },
      { name: 'Connection', value: 'close' },
      { name: 'Accept', value: 'text/plain' },
    ]
    return prober().probe({ ...target('Liveness', port, timeoutMs), probe: { httpGet: { port, path, protocol: 'HTTP2', httpHeaders } } })
  }

  it('send their headers without TLS, follow redirects and check the status', async () => {
    const seen: string[] = []
    const locations: Record<string, string> = { '/moved': '/broken', '/away': 'http://other.example/' }
    const server = createHttp2Server(({ url, authority, headers }, response) => {
      seen.push(`${authority}${url} ${headers.accept}`)
      const location = locations[url]
      if (location) response.writeHead(302, { location }).end('moved')
      else response.writeHead(url === '/broken' ? 500 : 200).end()
    })
    const port = await listen(server)
    await probe(port, '/ok')
    expect(seen).toEqual(['shop.example/ok text/plain'])
    await expect(probe(port, '/moved')).rejects.toThrow('HTTP probe failed with statuscode: 500')
    expect(await probe(port, '/away')).toBe('Probe terminated redirects, Response body: moved')
  })

  it('fail for a server that has only HTTP/1.1, does not respond or does not listen', async () => {
    await expect(probe(await serverAnswering(200), '/')).rejects.toThrow('Get "http://127.0.0.1:')
    const silent = createTcpServer((socket) => socket.resume())
    const port = await listen(silent)
    await expect(probe(port, '/', 50)).rejects.toThrow('context deadline exceeded')
    await new Promise((resolve) => silent.close(resolve))
    await expect(probe(port, '/')).rejects.toThrow('connection refused')
  })
})
