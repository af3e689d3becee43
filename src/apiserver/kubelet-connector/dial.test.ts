import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import type { TLSSocket } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { createCa, createLeaf } from '../../pki/certificates.js'
import { dialer } from './dial.js'

it('presents a renewed client certificate instead of reusing an idle connection', async () => {
  const nowMs = Date.now()
  const ca = await createCa('kubernetes', { nowMs })
  const leaf = (commonName: string) => createLeaf(ca, { commonName, usages: ['client', 'server'], nowMs })
  const kubelet = createServer({ ...(await leaf('kubelet')), ca: ca.cert, requestCert: true }, ({ socket }, response) =>
    response.end((socket as TLSSocket).getPeerCertificate().subject.CN),
  )
  await once(kubelet.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => kubelet.close().closeAllConnections())
  const endpoint = { scheme: 'https', host: '127.0.0.1', port: (kubelet.address() as AddressInfo).port, kubelet: true } as const
  let pair = await leaf('first')
  const dial = dialer({ clientPair: () => pair })
  const presented = async () => {
    const [response] = await once(dial.request(endpoint, { method: 'GET', path: '/', headers: {} }).end(), 'response')
    return text(response as IncomingMessage)
  }

  expect(await presented()).toBe('first')
  pair = await leaf('second')
  expect(await presented()).toBe('second')
})
