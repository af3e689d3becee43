/** Tests that the kubeconfig works with clients that accept less than kubectl does. */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { get } from 'node:https'
import type { SecureVersion, TLSSocket } from 'node:tls'
import { expect, it, onTestFinished } from 'vitest'
import { currentCluster, currentUser, parseKubeconfig } from '../../client/kubeconfig/config.js'
import { oids } from '../../pki/certificates.js'
import { oid } from '../../pki/der.js'
import type { Fixture } from './fixture.contract.js'

interface Credentials {
  readonly server: string
  readonly ca: string
  readonly cert: string
  readonly key: string
}

export function kubeconfigTests(fixture: Fixture): void {
  it("has an RSA key, because Java's fabric8 client 6 reads no other type", async () => {
    for (const file of [(await fixture.cluster.files()).paths.kubeconfig, fixture.path('kubeconfig')]) {
      const { cert, key } = credentialsIn(file)
      expect(createPrivateKey(key).asymmetricKeyType).toBe('rsa')
      expect(new X509Certificate(cert).checkPrivateKey(createPrivateKey(key))).toBe(true)
    }
  })

  it.each(['TLSv1.2', 'TLSv1.3'] as const)('works without tls-server-name, over HTTP/1.1 and %s', async (version) => {
    expect((await request(credentialsIn(fixture.path('kubeconfig')), version)).statusCode).toBe(200)
  })

  it("has the key identifiers that Python's strict verification requires", async () => {
    const credentials = credentialsIn(fixture.path('kubeconfig'))
    const served = ((await request(credentials, 'TLSv1.3')).socket as TLSSocket).getPeerCertificate()
    expect(served.raw.includes(Buffer.from(oid(oids.authorityKeyIdentifier)))).toBe(true)
    expect(new X509Certificate(credentials.ca).raw.includes(Buffer.from(oid(oids.subjectKeyIdentifier)))).toBe(true)
  })
}

/** Reads only embedded data, because scripts copy the file into containers. */
function credentialsIn(file: string): Credentials {
  const config = parseKubeconfig(readFileSync(file, 'utf8'), file)
  const [cluster, user] = [currentCluster(config)?.value, currentUser(config)?.value]
  const text = (pem: string | Uint8Array | undefined): string => Buffer.from(pem ?? '').toString()
  return {
    server: cluster?.server ?? '',
    ca: text(cluster?.['certificate-authority-data']),
    cert: text(user?.['client-certificate-data']),
    key: text(user?.['client-key-data']),
  }
}

async function request({ server, ...tls }: Credentials, version: SecureVersion): Promise<IncomingMessage> {
  const sent = get(`${server}/api/v1/namespaces/default`, { ...tls, minVersion: version, maxVersion: version, agent: false })
  onTestFinished(() => void sent.destroy())
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  return response
}
