import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { silentLogger } from '../../../../base/logger.js'
import { realClock } from '../../../../base/real-clock.js'
import { PullRecords, type PullSecret } from './pull-records.js'
import { recordFiles } from './record-files.js'
import { allowlistPatternError, mustVerify } from './verification.js'

const image = 'reg.example.com/constructor:1'
const ref = 'sha256:1'
const secret = (name: string, credentialHash = name): PullSecret => ({ uid: name, namespace: 'team', name, credentialHash })
let directory: string
const open = (policy = 'NeverVerifyPreloadedImages') =>
  new PullRecords({
    clock: realClock(),
    logger: silentLogger,
    store: recordFiles(directory),
    verification: { policy, allowlist: [] },
  })
/** Whether a pod with these Secrets may use the image as it is. */
const mayUse = async (records: PullRecords, ...secrets: PullSecret[]) => !(await records.mustPull(image, ref, async () => secrets))

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'pulls-'))
})
afterEach(() => rmSync(directory, { recursive: true }))

it('restricts an image to pods with its pull Secret, across restarts, until it is pulled anonymously', async () => {
  const before = open()
  before.begin(image)
  before.pulled(image, ref, secret('first'))
  const records = open()
  expect(await mayUse(records)).toBe(false)
  expect(await mayUse(records, secret('other'))).toBe(false)
  expect(await mayUse(records, secret('first'))).toBe(true)
  // Both a copy of the credentials and a rotated Secret match, and both are then recorded.
  expect(await mayUse(records, secret('copy', 'first'))).toBe(true)
  expect(await mayUse(records, secret('copy', 'changed'))).toBe(true)
  expect(await mayUse(records, secret('new', 'changed'))).toBe(true)
  records.begin(image)
  records.pulled(image, ref, undefined)
  expect(await mayUse(records)).toBe(true)
})

it('trusts preloaded images, but not those with an interrupted pull', async () => {
  expect(await mayUse(open())).toBe(true)
  expect(await mayUse(open('AlwaysVerify'))).toBe(false)
  const records = open()
  records.begin(image)
  expect(await mayUse(open())).toBe(false)
  expect(await mayUse(open('NeverVerify'))).toBe(true)
  const next = open()
  next.begin(image)
  next.ended(image)
  expect(await mayUse(next)).toBe(false)
  records.ended(image)
  expect(await mayUse(open())).toBe(true)
})

it('forgets images that are gone', async () => {
  const records = open()
  records.begin(image)
  records.pulled(image, ref, secret('first'))
  records.prune(new Set([ref]), Date.now() + 5_000)
  expect(await mayUse(records)).toBe(false)
  records.prune(new Set(), Date.now() + 5_000)
  expect(await mayUse(records)).toBe(true)
})

it('matches allowlist entries by name and by prefix', () => {
  const verification = { policy: 'NeverVerifyAllowlistedImages', allowlist: ['localhost:5000/web', 'reg.example.com/team/*'] }
  const open = ['localhost:5000/web:2', 'localhost:5000/web', 'reg.example.com/team/a/b@sha256:0']
  const shut = ['localhost:5000/web2', 'reg.example.com/teams/a', 'web']
  expect([...open, ...shut].filter((name) => !mustVerify(verification, name, true))).toEqual(open)
  expect(['a/b', 'a/*', 'a:1', 'a*', '/*', ' a', ''].map((pattern) => allowlistPatternError(pattern) === undefined)).toEqual([
    true,
    true,
    false,
    false,
    false,
    false,
    false,
  ])
})
