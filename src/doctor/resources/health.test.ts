import { expect, test } from 'vitest'
import { reducedList } from '../allowlist/custom-resources.js'
import type { CustomObject } from './custom-objects.js'
import { itemsOf } from '../objects/fields.js'
import { pastRuns, problemOf } from './health.js'

const created = '2030-01-01T00:00:00Z'
const of = { group: 'example.com', version: 'v1', resource: 'widgets', kind: 'Widget', namespaced: true, hasStatus: true }

/** Returns the state of an object that is 11 minutes old, and then that of its copy in a bundle. */
function statesOf(status: object, spec: object = {}): readonly (string | undefined)[] {
  const object = { metadata: { creationTimestamp: created, generation: 1 }, spec, status }
  const subject = { kind: 'Widget', namespace: 'default', name: 'one' }
  return [object, ...itemsOf(reducedList({ items: [object] }).items)].map(
    (each) => problemOf({ of, subject, object: each as CustomObject['object'] }, Date.parse(created) + 660_000)?.state,
  )
}

/** Each condition is its type, status and reason. */
const conditions = (...texts: readonly string[]) => ({
  conditions: texts.map((text) => text.split(' ')).map(([type, status, reason]) => ({ type, status, reason })),
})

test.each([
  conditions('ComparisonError'),
  conditions('NotReady True'),
  conditions('InvalidSpec True'),
  conditions('InstallFailed True'),
  conditions('PodsHealthy False'),
  conditions('Available True', 'Progressing False ProgressDeadlineExceeded'),
  conditions('Ready True', 'Synced False'),
  { ancestors: [conditions('Accepted False')] },
  { phase: 'Failed' },
  { state: 'NodeError' },
  { health: 'red' },
  { health: { status: 'Degraded' } },
  { jobState: { state: 'FAILED' } },
  { error: { message: 'no snapshot class' } },
])('the status %j is a failure', (status) => {
  expect(statesOf(status)).toEqual(['failing', 'failing'])
})

test.each([
  conditions('Ready True', 'Healthy False'),
  conditions('Ready True', 'BackupFailed True'),
  conditions('Available True', 'StandbyReady False'),
  conditions('Ready False Stopped'),
  conditions('NoErrors True'),
  conditions('ErrorOccurred False ErrorCleared'),
  conditions('Retrying False NoError'),
  conditions('UpgradeAvailable False'),
  { phase: 'Failover' },
  { state: 'NoError' },
  { lastState: 'Failed' },
  { operationState: { phase: 'Failed', finishedAt: created } },
  { ...conditions('Ready False'), printableStatus: 'Stopped' },
  { ...conditions('Ready True'), error: 'an earlier timeout' },
  { phase: 'Failed', endTime: '2029-01-01T00:00:00Z' },
])('the status %j is not a failure', (status) => {
  expect(statesOf(status)).toEqual([undefined, undefined])
})

test('an object that is not meant to run is healthy', () => {
  expect(statesOf(conditions('Ready False'), { running: false })).toEqual([undefined, undefined])
})

test('the default status of a CRD is not the answer of a controller', () => {
  expect(statesOf({ observedGeneration: -1 })).toEqual(['unanswered', 'unanswered'])
})

test.each([
  ['SchemaMigration', 90, true],
  ['SchemaMigration', 30, false],
  ['Widget', 90, false],
])('a %s whose condition Failed is %d minutes old is a past run: %s', (kind, minutes, isPast) => {
  const status = { conditions: [{ type: 'Failed', status: 'True', lastUpdateTime: created }] }
  const run = { of: { ...of, kind }, subject: { kind, namespace: '', name: 'one' }, object: { metadata: { name: 'one' }, status } }
  expect(pastRuns([run], Date.parse(created) + minutes * 60_000)).toEqual(isPast ? [run] : [])
})
