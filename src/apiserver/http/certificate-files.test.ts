import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { createCa } from '../../pki/certificates.js'
import { followCertificate } from './certificate-files.js'

test('keeps the previous certificate until the files hold a matching pair', async () => {
  const clock = new VirtualClock()
  const directory = mkdtempSync(join(tmpdir(), 'quorate-tls-'))
  const files = { cert: join(directory, 'tls.crt'), key: join(directory, 'tls.key') }
  const [first, second] = [await createCa('first', { nowMs: 0 }), await createCa('second', { nowMs: 0 })]
  writeFileSync(files.key, first.key)
  const served: unknown[] = []
  const stop = followCertificate(files, first, { setCertificate: (cert) => served.push(cert) }, { clock, logger: silentLogger })
  onTestFinished(() => {
    stop()
    rmSync(directory, { recursive: true })
  })
  for (const text of ['', 'not a certificate', second.cert]) {
    writeFileSync(files.cert, text)
    await clock.advance(120_000)
  }
  expect(served).toEqual([])
  writeFileSync(files.key, second.key)
  await clock.advance(120_000)
  expect(served).toEqual([second.cert])
})
