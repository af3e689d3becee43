import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { networkInterfaces, tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { describe, expect, it, onTestFinished } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { seededRandom } from '../../base/random.js'
import { realClock } from '../../base/real-clock.js'
import { freePorts } from '../../base/testdata/free-ports.js'
import { createCa, createLeaf } from '../../pki/certificates.js'
import { lb } from './main.js'

const deps = { clock: realClock(), random: seededRandom(1), logger: silentLogger, resolvePath: (path: string) => path }
const hasIpv6 = Object.values(networkInterfaces()).some((list) => list?.some(({ address }) => address === '::1'))

describe('quorate lb', () => {
  it.each(['127.0.0.1', ':6443', '[]:6443', '[::1]', '127.0.0.1:65536', '127.0.0.1:https'])('rejects --listen=%s', (address) => {
    expect(() => lb.start([`--listen=${address}`], deps)).toThrow(`--listen: invalid address "${address}"`)
  })

  it.runIf(hasIpv6)('listens on an IPv6 address and forwards to one', async () => {
    const nowMs = deps.clock.now()
    const ca = await createCa('ca', { nowMs })
    const { cert, key } = await createLeaf(ca, { commonName: 'backend', usages: ['server'], ipAddresses: ['::1'], nowMs })
    const dir = mkdtempSync(join(tmpdir(), 'quorate-lb-main-'))
    onTestFinished(() => rmSync(dir, { recursive: true }))
    writeFileSync(join(dir, 'ca.crt'), ca.cert)
    const backend = createServer({ cert, key }, (_request, response) => response.end('ok')).listen(0, '::1')
    onTestFinished(() => void backend.close())
    await once(backend, 'listening')

    const [port] = await freePorts(1)
    const backends = `cp-1=[::1]:${(backend.address() as AddressInfo).port}`
    const balancer = lb.start([`--listen=[::1]:${port}`, `--backends=${backends}`, `--ca-file=${dir}/ca.crt`], deps)
    onTestFinished(() => balancer.stop())
    await balancer.ready

    const client = connect({ host: '::1', port, ca: ca.cert })
    onTestFinished(() => void client.destroy())
    await once(client, 'secureConnect')
    expect(client.getPeerCertificate().subject.CN).toBe('backend')
  })
})
