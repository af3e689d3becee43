import { expect, test } from 'vitest'
import { rehearse } from './rehearse.js'
import { app, copyOf, node } from './testdata/clusters.js'

test.each([
  [{ lose: ['zone=a'] }, ['always'], ['harmless', 'in a drain', 'elsewhere']],
  [{ drain: ['all'] }, ['always', 'in a drain'], ['harmless', 'elsewhere']],
])('each gap is an omission or a warning of %j', async (scenarios, omissions, warnings) => {
  const reason = { changesNoResult: 'it is a test' }
  const gaps = [
    { kind: 'Field', message: 'harmless', reason },
    { kind: 'Service', message: 'always', omitted: [{ subject: 'a' }] },
    { kind: 'Service', message: 'in a drain', omitted: [{ subject: 'b', limit: { uses: ['drain'], otherwise: reason } }] },
    { kind: 'Service', message: 'elsewhere', omitted: [{ subject: 'c', namespace: 'other' }] },
  ]
  const agent = app('agent', { kind: 'DaemonSet', nodeSelector: { pool: 'none' } })
  const copy = { ...copyOf([node('a1'), node('b1'), app('web'), agent]), gaps }
  const rehearsal = await rehearse(copy, { ...scenarios, runs: 1, namespaces: ['default'] })
  expect(rehearsal.omissions.map(({ message }) => message)).toEqual(omissions)
  expect(rehearsal.warnings).toEqual(['DaemonSet default/agent matches no node, so it was not rehearsed.', ...warnings])
  expect(rehearsal.gaps).toEqual([...omissions, ...rehearsal.warnings])
})
