import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { silentLogger } from '../../base/logger.js'
import { realClock } from '../../base/real-clock.js'
import { certify } from '../../pki/verify/testdata/certificates.js'
import type { ClientCas } from './certificate.js'
import { followClientCas } from './client-ca-files.js'

const [first, second] = [certify({ name: 'first' }).cert, certify({ name: 'second' }).cert]

/** Replaces the users' bundle, and returns the reported bundles, or "kept". */
function rewrite(text: string): Promise<ClientCas | 'kept'> {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-client-ca-'))
  const users = join(directory, 'ca.crt')
  writeFileSync(users, first)
  return new Promise((resolve) => {
    const deps = { clock: realClock(), logger: { ...silentLogger, error: () => resolve('kept') } }
    const stop = followClientCas({ users }, { users: first, frontProxies: 'proxies' }, deps, resolve)
    onTestFinished(() => {
      stop()
      rmSync(directory, { recursive: true })
    })
    writeFileSync(users, text)
  })
}

test.each([
  ['another CA', second],
  ['comments', `# old\n${first}${second}# end`],
])('a file with %s replaces only its own bundle', async (_, users) => {
  expect(await rewrite(users)).toEqual({ users, frontProxies: 'proxies' })
})

test.each([
  ['is empty', ''],
  ['ends inside a certificate', second + first.slice(0, 100)],
  ['ends inside a boundary', second + first.slice(0, -4)],
  ['has a damaged certificate', `${second}-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n`],
])('the previous CAs stay if the file %s', async (_, text) => {
  expect(await rewrite(text)).toBe('kept')
})
