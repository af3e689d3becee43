import { expect, test } from 'vitest'
import { diagnose } from '../diagnose.js'
import { linked } from './incidents.js'

function ranked(name, { check = 'logged-failures', changes = [], rollback = [], distance = Number.POSITIVE_INFINITY, reach = 0 }) {
  const about = [{ kind: 'Pod', namespace: 'shop', name }]
  const flags = check === 'logged-failures' ? { isLogged: true } : {}
  return {
    finding: { check, area: 'application', cause: name, about, evidence: [], remedy: '', changes, rollback, ...flags },
    distance,
    reach,
  }
}

function causes(all, young = []) {
  const examination = { found: linked(all, young), notChecked: [], checked: 1, isIncomplete: false }
  return diagnose([examination]).causes.map(({ cause, leadsTo }) => [cause, ...leadsTo])
}

test('logged errors follow from a failure, from the pod closest to the change, or from the deepest pod', () => {
  const changes = ['a change']
  expect(causes([ranked('client', {}), ranked('server', { check: 'crash-loop' })])).toEqual([['server', 'client']])
  expect(causes([ranked('client', { changes, distance: 3 }), ranked('server', { changes, distance: 1 })])).toEqual([['server', 'client']])
  expect(causes([ranked('client', { reach: 9 }), ranked('server', { reach: 4 })])).toEqual([['server', 'client']])
  expect(causes([ranked('client', { changes }), ranked('server', { check: 'crash-loop' })])).toEqual([['client'], ['server']])
})

test('errors without a rollback are no failure while their namespace is starting', () => {
  const young = [{ kind: 'Pod', namespace: 'shop', name: 'server' }]
  expect(causes([ranked('client', {})], young)).toEqual([])
  expect(causes([ranked('client', { changes: ['a change'], rollback: ['undo'] })], young)).toEqual([['client']])
})

test('the output does not have the flag of logged errors', () => {
  const [cause] = diagnose([{ found: [ranked('client', {}).finding], notChecked: [], checked: 1, isIncomplete: false }]).causes
  expect(cause).toHaveProperty('cause', 'client')
  expect(cause).not.toHaveProperty('isLogged')
})
