import { beforeAll, describe, expect, it } from 'vitest'
import { stringify } from 'yaml'
import { VirtualClock } from '../../base/virtual-clock.js'
import { ConnectionError, type Transport, type TransportResponse } from '../../client/client.js'
import { detachedSignature } from '../../controllers/bootstrap-signer/detached-signature.js'
import { createCa } from '../../pki/certificates.js'
import { caCertHash, joinCommand } from '../tokens/join-command.js'
import { discover, type DiscoveryDeps } from './discovery.js'

const token = 'abcdef.0123456789abcdef'
const [id = '', secret = ''] = token.split('.')
let caPem = ''
let otherPem = ''
beforeAll(async () => {
  caPem = (await createCa('kubernetes', { nowMs: Date.now() })).cert
  otherPem = (await createCa('kubernetes', { nowMs: Date.now() })).cert
})

const kubeconfig = (ca: string) =>
  stringify({
    clusters: [
      { name: '', cluster: { server: 'https://api.example:6443', 'certificate-authority-data': Buffer.from(ca).toString('base64') } },
    ],
  })

async function info(ca: string, signedWith = secret): Promise<Record<string, string>> {
  const text = kubeconfig(ca)
  return { kubeconfig: text, [`jws-kubeconfig-${id}`]: await detachedSignature(text, { id, secret: signedWith }) }
}

/** Returns dependencies whose server sends these responses in order, and then repeats the last one. */
function deps(
  answers: readonly (Record<string, string> | Error | number)[],
  aheadMs = 0,
): DiscoveryDeps & { clock: VirtualClock; trusted: (string | undefined)[] } {
  const clock = new VirtualClock()
  const trusted: (string | undefined)[] = []
  let at = 0
  const transport: Transport = {
    async request(): Promise<TransportResponse> {
      const answer = answers[Math.min(at++, answers.length - 1)]
      if (answer instanceof Error) throw answer
      const status = typeof answer === 'number' ? answer : 200
      return {
        status,
        headers: { date: new Date(clock.now() + aheadMs).toUTCString() },
        body: new TextEncoder().encode(JSON.stringify({ data: answer })),
      }
    },
    stream: () => Promise.reject(new Error('not used')),
    close: async () => undefined,
  }
  const connect = (_: string, ca: string | undefined) => {
    trusted.push(ca)
    return transport
  }
  return { clock, connect, trusted, read: async () => kubeconfig(caPem) }
}

const by = (hashes: string[] = []) => ({
  bootstrapToken: {
    token,
    apiServerEndpoint: 'api.example:6443',
    ...(hashes.length > 0 ? { caCertHashes: hashes } : { unsafeSkipCAVerification: true }),
  },
})

describe('discovery by token', () => {
  it('verifies the signature and the CA hash, and then repeats the request over verified TLS', async () => {
    const made = deps([await info(caPem)])
    expect(await discover(by([caCertHash(caPem)]), '5m0s', made)).toMatchObject({ server: 'https://api.example:6443', caPem })
    expect(made.trusted).toEqual([undefined, caPem])
  })

  it('verifies the server with only the pinned CAs of a bundle', async () => {
    for (const bundle of [caPem + otherPem, otherPem + caPem]) {
      const made = deps([await info(bundle)])
      expect(await discover(by([caCertHash(caPem)]), '5m0s', made)).toMatchObject({ caPem: bundle })
      expect(made.trusted).toEqual([undefined, caPem])
      const command = joinCommand({ endpoint: 'api.example:6443', token, caPem: bundle })
      for (const ca of [caPem, otherPem]) expect(command).toContain(`--discovery-token-ca-cert-hash ${caCertHash(ca)}`)
    }
  })

  it('immediately rejects a wrong signature or CA hash', async () => {
    await expect(discover(by(), '5m0s', deps([await info(caPem, 'ffffffffffffffff')]))).rejects.toMatchObject({ code: 'TokenWrong' })
    await expect(discover(by([caCertHash(caPem)]), '5m0s', deps([await info(otherPem)]))).rejects.toMatchObject({
      code: 'AuthorityWrong',
    })
  })

  it('waits for an API that does not answer yet and a token that is not signed yet', async () => {
    const made = deps([new ConnectionError('refused'), 404, { kubeconfig: kubeconfig(caPem) }, await info(caPem)])
    const found = discover(by(), '5m0s', made)
    await made.clock.advance(5_000)
    expect(await found).toMatchObject({ caPem })
  })

  it('times out with the last error', async () => {
    const made = deps([{ kubeconfig: kubeconfig(caPem) }])
    const found = expect(discover(by(), '10s', made)).rejects.toMatchObject({
      code: 'DiscoveryTimeout',
      message: expect.stringContaining('token ID "abcdef" is not valid for this cluster, or the token has expired'),
      remedy: expect.stringContaining('--print-join-command'),
    })
    await made.clock.advance(15_000)
    await found
  })

  it('fails immediately on clock skew that invalidates certificates, and reports the amount', async () => {
    const answers = deps([await info(caPem)], 12 * 60_000)
    await expect(discover(by([caCertHash(caPem)]), '5m0s', answers)).rejects.toMatchObject({
      code: 'ClockSkew',
      message: 'the clock of this host is 12 minutes behind the clock of the control plane',
      remedy: expect.stringContaining('timedatectl set-ntp true'),
    })
    expect((await discover(by(), '5m0s', deps([await info(caPem)], -30_000))).skewMs).toBeCloseTo(30_000, -3)
  })

  it('waits at most 30 seconds for the signature of a new token', async () => {
    const made = deps([{ kubeconfig: kubeconfig(caPem) }])
    const found = expect(discover(by(), '5m0s', made)).rejects.toMatchObject({ code: 'TokenUnknown' })
    await made.clock.advance(31_000)
    await found
  })
})

describe('discovery by file', () => {
  it('uses the server in the file', async () => {
    expect(await discover({ file: { kubeConfigPath: '/root/cluster.conf' } }, '5m0s', deps([]))).toMatchObject({
      server: 'https://api.example:6443',
    })
  })
})
