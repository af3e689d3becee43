import 'reflect-metadata'
import { webcrypto } from 'node:crypto'
import { BasicConstraintsExtension, X509CertificateGenerator } from '@peculiar/x509'
import { expect, test } from 'vitest'
import { realClock } from '../../base/real-clock.js'
import { httpsTransport } from '../../client/https/transport.js'
import { createLeaf, type KeyPair } from '../../pki/certificates.js'
import { readBundle } from '../../pki/verify/certificate.js'
import { ClientCertificates } from './certificate.js'
import { listen } from './listen.js'

const clock = realClock()
const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' }

/** Creates an intermediate CA whose root is unavailable, as is common with a corporate PKI. */
async function intermediateCa(validDays: number): Promise<KeyPair> {
  const [root, own] = await Promise.all([1, 2].map(() => webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify'])))
  const { privateKey, publicKey } = own as webcrypto.CryptoKeyPair
  const day = 86_400_000
  const certificate = await X509CertificateGenerator.create(
    {
      subject: 'CN=kubernetes',
      issuer: 'CN=company',
      signingAlgorithm: algorithm,
      publicKey,
      signingKey: (root as webcrypto.CryptoKeyPair).privateKey,
      notBefore: new Date(clock.now() - 2 * day),
      notAfter: new Date(clock.now() + validDays * day),
      extensions: [new BasicConstraintsExtension(true, undefined, true)],
    },
    webcrypto as never,
  )
  const der = Buffer.from(await webcrypto.subtle.exportKey('pkcs8', privateKey)).toString('base64')
  return { cert: certificate.toString('pem'), key: `-----BEGIN PRIVATE KEY-----\n${der}\n-----END PRIVATE KEY-----\n` }
}

/** Returns the identity that the server sees when client and server trust only this CA. */
async function seenAs(authority: KeyPair, usage: 'client' | 'server', issuer = authority): Promise<string | undefined> {
  return identityOf(await createLeaf(issuer, { commonName: 'jane', usages: [usage], nowMs: clock.now() }), authority)
}

async function identityOf(client: KeyPair, authority: KeyPair): Promise<string | undefined> {
  const nowMs = clock.now()
  const serving = await createLeaf(authority, { commonName: 'server', usages: ['server'], ipAddresses: ['127.0.0.1'], nowMs })
  const listening = await listen({
    host: '127.0.0.1',
    port: 0,
    maxRequestBytes: 1,
    ...serving,
    clientCertificates: new ClientCertificates({ clock, users: authority.cert }),
    handle({ credentials: { certificate, untrustedCertificate } }, responder) {
      responder.respond(200, {}, [Buffer.from(untrustedCertificate ?? certificate?.commonName ?? 'nobody')])
    },
  })
  const transport = httpsTransport({ url: `https://127.0.0.1:${listening.port}`, tls: { ca: authority.cert, ...client }, clock })
  try {
    return Buffer.from((await transport.request({ method: 'GET', path: '/', headers: {} })).body).toString()
  } finally {
    await transport.close()
    await listening.close(0)
  }
}

test('client and server trust an intermediate CA in a CA file, as Go does', async () => {
  const authority = await intermediateCa(30)
  expect(await seenAs(authority, 'client')).toBe('jane')
  expect(await seenAs(authority, 'server')).toBe('x509: certificate specifies an incompatible key usage')
  expect(await seenAs(authority, 'client', await intermediateCa(30))).toBe('x509: certificate signed by unknown authority')
})

test('a certificate that one server has accepted does not pass with another CA', async () => {
  const [authority, other] = [await intermediateCa(30), await intermediateCa(30)]
  const client = await createLeaf(authority, { commonName: 'jane', usages: ['client'], nowMs: clock.now() })
  expect(await identityOf(client, authority)).toBe('jane')
  expect(await identityOf(client, other)).toBe('x509: certificate signed by unknown authority')
  expect(await identityOf(client, authority)).toBe('jane')
})

test('an expired intermediate CA is not trusted', async () => {
  await expect(seenAs(await intermediateCa(-1), 'client')).rejects.toThrow(/expired/)
})

test('a certificate that was verified before stops working when it expires', async () => {
  let nowMs = clock.now()
  const issuer = await intermediateCa(30)
  const presented = readBundle((await createLeaf(issuer, { commonName: 'jane', usages: ['client'], nowMs })).cert)
  const certificates = new ClientCertificates({ clock: { now: () => nowMs }, users: issuer.cert })
  expect(certificates.ofChain(presented)).toMatchObject({ certificate: { commonName: 'jane' } })
  nowMs += 31 * 86_400_000
  expect(certificates.ofChain(presented)).toEqual({ untrustedCertificate: expect.stringContaining('has expired') })
})
