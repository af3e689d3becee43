import { createServer, type RequestListener } from 'node:http'
import { createServer as createTlsServer, type ServerOptions } from 'node:https'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { createCa, createLeaf } from '../../pki/certificates.js'
import type { ExtenderConfig } from '../../scheduler/config/extenders.js'
import { schedulerFileOf } from './config-file.js'
import { extenderTransport } from './extender-transport.js'

const clock = new VirtualClock()

async function serve(listener: RequestListener, tls?: ServerOptions): Promise<string> {
  const server = tls ? createTlsServer(tls, listener) : createServer(listener)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close().closeAllConnections())
  return `${tls ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}`
}

async function post(urlPrefix: string, config: ExtenderConfig = {}, ending = new AbortController()) {
  const deps = { clock, logger: silentLogger, resolvePath: (path: string) => path }
  return extenderTransport({ urlPrefix, ...config }, deps, ending.signal)(`${urlPrefix}/filter`, '{}')
}

test('a call ends at its timeout, at the size limit and when the scheduler stops', async () => {
  const slow = await serve((_, response) => response.write('{', () => void clock.advance(2_000)))
  await expect(post(slow, { httpTimeout: '2s' })).rejects.toThrow(`Post "${slow}/filter": context deadline exceeded`)
  await expect(post(await serve((_, response) => response.end(Buffer.alloc(11 * 2 ** 20))))).rejects.toThrow('the response is larger than')
  const ending = new AbortController()
  await expect(post(await serve(() => ending.abort()), {}, ending)).rejects.toThrow('EOF')
})

test('a call follows redirects, and only 307 and 308 keep its body', async () => {
  const echo = await serve((request, response) => request.pipe(response))
  const redirecting = (status: number, location: string) => serve((_, response) => response.writeHead(status, { location }).end())
  expect(await post(await redirecting(308, echo))).toEqual({ status: 200, body: '{}' })
  expect(await post(await redirecting(302, echo))).toEqual({ status: 200, body: '' })
  expect(await post(await redirecting(300, echo))).toEqual({ status: 300, body: '' })
  await expect(post(await redirecting(307, '/again'))).rejects.toThrow('stopped after 10 redirects')
})

test('TLS verifies the server unless that is turned off, and presents the client certificate', async () => {
  const nowMs = Date.now()
  const ca = await createCa('extenders', { nowMs })
  const pair = await createLeaf(ca, { commonName: 'extender', usages: ['server', 'client'], dnsNames: ['extender.test'], nowMs })
  const url = await serve((request, response) => request.pipe(response), { ...pair, ca: ca.cert, requestCert: true })
  const [caData, certData, keyData] = [ca.cert, pair.cert, pair.key].map((pem) => btoa(pem))
  const client = { certData, keyData }
  const echoed = { status: 200, body: '{}' }
  expect(await post(url, { tlsConfig: { ...client, caData, serverName: 'extender.test' } })).toEqual(echoed)
  expect(await post(url, { tlsConfig: client, enableHTTPS: true })).toEqual(echoed)
  await expect(post(url, { tlsConfig: { ...client, caData }, enableHTTPS: true })).rejects.toThrow('x509')
  await expect(post(url, { tlsConfig: { ...client, serverName: 'extender.test' } })).rejects.toThrow('x509')
  await expect(post(url, { tlsConfig: { caData, insecure: true } })).rejects.toThrow('insecure flag is not allowed')
  await expect(post(url, { tlsConfig: { certData } })).rejects.toThrow('must be specified together')
})

test('settings that extenders leave without effect are reported', () => {
  const { ignored } = schedulerFileOf({
    apiVersion: 'kubescheduler.config.k8s.io/v1',
    kind: 'KubeSchedulerConfiguration',
    profiles: [{ pluginConfig: [{ name: 'NodeResourcesFit', args: { ignoredResources: ['example.com/a'] } }] }],
    extenders: [{ urlPrefix: 'http://a.test', enableHTTPS: true, managedResources: [{ name: 'example.com/b', ignoredByScheduler: true }] }],
  })
  expect(ignored.map(({ setting }) => setting)).toEqual(['extenders[0].enableHTTPS', 'profiles[0].pluginConfig[0].args.ignoredResources'])
})
