import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { examineFiles } from '../files/examine-files.js'
import { ago, examined, objectOf, podOf } from '../testdata/old-objects.js'

const sentences = (causes) => causes.map(({ cause }) => cause)
const timed = (...texts) => texts.map((text, at) => ({ ms: Date.parse(ago(texts.length - at)), text }))

function warningOf(apiVersion, kind, fields = {}) {
  const involvedObject = { apiVersion, kind, namespace: 'shop', name: 'receipts' }
  const times = { count: 12, firstTimestamp: ago(30), lastTimestamp: ago(1) }
  const event = { type: 'Warning', reason: 'SyncFailed', message: 'the backend is full', involvedObject, ...times, ...fields }
  return objectOf('Event', `${event.reason}.1`.toLowerCase(), {}, event)
}

/** Diagnoses an export that has a working pod and the objects. */
async function exported(...objects) {
  const directory = mkdtempSync(join(tmpdir(), 'repeating-warnings-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const pod = podOf('till', { container: { image: 'till:1' }, startedMs: Date.parse(ago(0)) })
  const service = objectOf('Service', 'till', {}, { spec: { selector: { app: 'till' }, ports: [{ port: 80 }] } })
  const items = [pod, service, ...objects].map((object) => ({ apiVersion: 'v1', ...object }))
  writeFileSync(join(directory, 'all.json'), JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
  return (await examineFiles([directory], {})).diagnosis
}

test.each([
  ['v1', 'PersistentVolumeClaim'],
  ['example.com/v1', 'Archive'],
])('an export is not healthy while a warning repeats for a %s %s that it lacks', async (apiVersion, kind) => {
  const { verdict, observations, notChecked } = await exported(warningOf(apiVersion, kind))

  expect(verdict).toBe('inconclusive')
  expect(sentences(observations)).toEqual([`${kind} shop/receipts has had the warning SyncFailed repeatedly: the backend is full`])
  expect(notChecked.map(({ why }) => why)).toContain(`warnings repeat for ${kind} shop/receipts, whose state is unknown`)
})

test.each([
  ['has stopped', warningOf('v1', 'PersistentVolumeClaim', { firstTimestamp: ago(90), lastTimestamp: ago(60) }), 0],
  ['came only twice', warningOf('v1', 'PersistentVolumeClaim', { count: 2 }), 1],
  ['is about a deleted object', warningOf('v1', 'Service'), 0],
  ['is only a remark', warningOf('v1', 'PersistentVolumeClaim', { reason: 'PolicyViolation' }), 1],
])('a warning that %s leaves an export healthy', async (_, warning, count) => {
  const { verdict, observations } = await exported(warning)

  expect([verdict, observations.length]).toEqual(['healthy', count])
})

test('a repeating warning is shown even if a Normal event follows it', async () => {
  const service = objectOf('Service', 'receipts', {}, { spec: { type: 'ExternalName', externalName: 'receipts.example.com' } })
  const retry = warningOf('v1', 'Service', { type: 'Normal', reason: 'Syncing', message: 'syncing', lastTimestamp: ago(0.5) })
  const { verdict, observations } = await examined([service, warningOf('v1', 'Service'), retry])

  expect([verdict, ...sentences(observations)]).toEqual(['healthy', expect.stringContaining('the backend is full')])
})

test('a fatal error is shown although more lines follow it', async () => {
  const { verdict, observations } = await examined([podOf('till')], {
    till: timed('FATAL the printer thread died', 'INFO order 7 completed'),
  })

  expect(verdict).toBe('healthy')
  expect(sentences(observations)).toEqual(['container main of Pod shop/till logs (2m ago): the printer thread died'])
})

test.each([
  ['a failure reports it', timed('INFO order 7 completed', 'FATAL the printer thread died')],
  ['it is no error of the program', timed('INFO fatal=false', 'INFO order 7 completed')],
])('a fatal error is no observation if %s', async (_, log) => {
  expect((await examined([podOf('till')], { till: log })).observations).toEqual([])
})
