import { expect, test } from 'vitest'
import { differences } from '../findings/differences.js'
import { routineTest } from './routine.js'

const isRoutine = routineTest([{ object: { spec: { podSelector: { matchLabels: { tier: 'web' } } } } }])

test.each([
  [{ spec: { replicas: 2 } }, { spec: { replicas: 5 } }, true],
  [{ spec: { replicas: 2 } }, { spec: { replicas: 0 } }, false],
  [{}, { metadata: { labels: { team: 'a' } } }, true],
  [{ metadata: { labels: { tier: 'web' } } }, {}, false],
  [{}, { metadata: { annotations: { 'checksum/config': '1' } } }, true],
  [{}, { metadata: { annotations: { 'linkerd.io/inject': 'enabled' } } }, false],
  [{}, { env: [{ name: 'LOG_LEVEL', value: 'warn' }] }, true],
  [{}, { env: [{ name: 'CATALOG_FORMAT', value: 'xml' }] }, false],
  [{ data: { logLevel: 'info' } }, { data: { logLevel: 'debug' } }, true],
  [{ args: ['--v=2'] }, { args: ['--v=4'] }, true],
  [{ args: ['--port=80'] }, { args: ['--v=4'] }, false],
])('going from %j to %j is routine: %s', (before, after, expected) => {
  expect(differences(before, after).map(isRoutine)).toEqual([expected])
})
