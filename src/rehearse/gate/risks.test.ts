import { expect, test } from 'vitest'
import { rehearsalOf, scenario, stoppedUpgrade, workload } from '../testdata/results.js'
import { risksOf, scenarioKind, scenarioKindPattern, subjectOf } from './risks.js'

test.each([
  ['drain zone=a', {}, 'drain'],
  ['upgrade all', { upgrade: stoppedUpgrade }, 'upgrade'],
  ['lose zone=a', {}, 'lose zone'],
  ['lose topology.kubernetes.io/zone=a', {}, 'lose zone'],
  ['lose zone=a, zone=b', {}, 'lose 2 zones'],
  ['lose node=a1', {}, 'lose node'],
  ['lose zone=a,kubernetes.io/hostname=b1', { nodes: Array(12).fill('') }, 'lose 12 nodes'],
  ['lose zone=a,pool=spot', {}, 'lose selection zone=a,pool=spot'],
  ['lose =zone=a', {}, 'lose selection =zone=a'],
  ['lose all', {}, 'lose selection all'],
])('"%s" has a kind that a baseline can name (%#)', (name, fields, kind) => {
  expect(scenarioKind(scenario(name, [], fields))).toBe(kind)
  expect(kind).toMatch(scenarioKindPattern)
})

test.each(['a drain', 'drains', 'lose some nodes', 'lose selection '])('"%s" is no kind of scenario', (text) => {
  expect(text).not.toMatch(scenarioKindPattern)
})

test.each([
  ['Job shop/backup-29540160', 'Job shop/backup-*'],
  ['Job shop/backup-295401600', 'Job shop/backup-295401600'],
  ['Job shop/backup-1', 'Job shop/backup-1'],
  ['CronJob shop/backup-29540160', 'CronJob shop/backup-29540160'],
])('%s has the subject %s', (id, subject) => {
  expect(subjectOf(id)).toBe(subject)
})

const blocker = { workload: 'Deployment shop/web', node: 'a1' }
const controlPlane = (outcome) => ({ controlPlane: { outcome } })

test.each([
  [controlPlane('unaffected'), []],
  [controlPlane('unknown'), []],
  [controlPlane('degraded'), [['the control plane', 'degraded']]],
  [{ blockers: [{ ...blocker, pod: 'shop/web-1' }] }, [['Deployment shop/web', 'blocked']]],
  [{ blockers: [blocker] }, [['a node', 'blocked']]],
  [{ upgrade: stoppedUpgrade }, [['the upgrade', 'blocked']]],
  [{ upgrade: { ...stoppedUpgrade, stoppedAt: undefined } }, []],
  [{ workloads: [workload('web', 'unaffected'), workload('api', 'unknown')] }, [['Deployment shop/api', 'unknown']]],
])('a scenario with %j has the risks %j', (fields, expected) => {
  expect(risksOf(rehearsalOf([scenario('drain all', [], fields)])).map(({ subject, outcome }) => [subject, outcome])).toEqual(expected)
})

test('a risk names the milder outcomes that ties allow', () => {
  const result = workload('web', 'down', { reason: 'No room.', possibleOutcomes: ['down', 'degraded'] })
  expect(risksOf(rehearsalOf([scenario('lose all', [result])]))[0].reason).toMatch(/^No room\. .* also be degraded\.$/)
})
