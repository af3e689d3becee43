import { X509Certificate } from 'node:crypto'
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { createSigningKey, type KeyPair } from '../../pki/certificates.js'
import { selfSignedPair } from './self-signed.js'

const warn = vi.fn()
let directory: string
const file = (name: string): string => join(directory, 'pki', name)
const stored = (): KeyPair => ({ cert: readFileSync(file('kubelet.crt'), 'utf8'), key: readFileSync(file('kubelet.key'), 'utf8') })
const start = (day = 1): Promise<KeyPair> =>
  selfSignedPair(
    { certDir: join(directory, 'pki'), nodeName: 'worker-1', ipAddresses: ['10.0.0.5'] },
    { clock: new VirtualClock(Date.UTC(2026, 0, day)), logger: { ...silentLogger, warn } },
  )

beforeEach(() => {
  warn.mockClear()
  directory = mkdtempSync(join(tmpdir(), 'self-signed-'))
})
afterEach(() => rmSync(directory, { recursive: true }))

it('stores a certificate for the node, and reuses it', async () => {
  const first = await start()
  expect(stored()).toEqual(first)
  expect(new X509Certificate(first.cert).subjectAltName).toMatch(/DNS:worker-1,.*IP Address:10\.0\.0\.5/)
  if (process.platform !== 'win32') expect(statSync(file('kubelet.key')).mode & 0o777).toBe(0o600)
  expect(await start(300)).toEqual(first)
  expect(warn).not.toHaveBeenCalled()
})

it.each<[string, number, () => unknown]>([
  ['has expired', 400, () => undefined],
  ['is damaged', 1, () => writeFileSync(file('kubelet.crt'), 'damaged')],
  ['has no key', 1, () => rmSync(file('kubelet.key'))],
  ['is missing while its key exists', 1, () => rmSync(file('kubelet.crt'))],
  ['does not match its key', 1, async () => writeFileSync(file('kubelet.key'), (await createSigningKey()).key)],
])('replaces a certificate that %s', async (_, day, damage) => {
  const first = await start()
  await damage()
  const second = await start(day)
  expect(second.cert).not.toBe(first.cert)
  expect(stored()).toEqual(second)
  expect(await start(day)).toEqual(second)
  expect(warn.mock.calls).toEqual([[expect.stringContaining('Replacing'), expect.objectContaining({ path: file('kubelet.crt') })]])
})

it('still returns a certificate when the directory cannot be written', async () => {
  writeFileSync(join(directory, 'pki'), '')
  expect(new X509Certificate((await start()).cert).checkHost('worker-1')).toBe('worker-1')
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('Cannot store'), expect.anything())
})

it('keeps each pair that it replaces', async () => {
  const pairs = [await start(), await start(400)]

  await start(800)

  expect([1, 2].map((number) => readFileSync(file(`.kubelet.key.before-quorate.${number}`), 'utf8'))).toEqual(pairs.map(({ key }) => key))
})

it('generates a key with the configured algorithm', async () => {
  const options = { certDir: directory, nodeName: 'worker-1', ipAddresses: [], algorithm: 'ECDSA-P384' } as const
  const { cert } = await selfSignedPair(options, { clock: new VirtualClock(), logger: silentLogger })
  expect(new X509Certificate(cert).publicKey.asymmetricKeyDetails).toEqual({ namedCurve: 'secp384r1' })
})
