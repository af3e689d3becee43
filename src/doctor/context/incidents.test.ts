import { expect, test } from 'vitest'
import { fullDisclosure } from '../findings/difference-text.js'
import { diagnose } from '../verdict/diagnose.js'
import { logQuote } from '../logs/evidence.js'
import { linked, remainingSuspects } from './incidents.js'
import { errorKeyOf } from './shared-errors.js'

const workload = (name) => ({ kind: 'Deployment', namespace: 'shop', name })
const change = (name, more = {}) => ({
  subject: workload(name),
  verb: 'changed',
  differences: [],
  rollback: [],
  disclosure: fullDisclosure,
  weight: 5,
  ...more,
})

function incident(name, { needs = [], culprit, errorKey, ...flags } = {}) {
  const suspects = culprit ? [culprit] : []
  const about = [{ kind: 'Pod', namespace: 'shop', name }]
  return {
    finding: { check: name, area: 'application', cause: name, about, evidence: [], remedy: '', changes: suspects, culprit, ...flags },
    subjects: [workload(name)],
    suspects,
    reach: { namespace: 'shop', names: new Set([name, ...needs]) },
    errorKey,
  }
}
const logging = (name, more) => incident(name, { isLogged: true, confidence: 'likely', ...more })

const diagnosisOf = (all, young = []) => diagnose([{ found: linked(all, [], young), notChecked: [], checked: 1, isIncomplete: false }])
const causes = (...all) => diagnosisOf(all).causes.map(({ check, leadsTo }) => [check, ...leadsTo])

test('logged errors follow from the server that they blame or whose change broke them, but not from a shared name or change', () => {
  expect(causes(logging('client', { needs: ['server'] }), incident('server'))).toEqual([['server'], ['client']])
  expect(causes(logging('client', { because: incident('server').finding.about }), incident('server'))).toEqual([['server', 'client']])
  const culprit = change('settings')
  expect(causes(logging('client', { culprit }), incident('server', { culprit }))).toEqual([['server'], ['client']])
  const own = incident('server', { culprit: change('server', { isOwn: true }) })
  expect(causes(logging('client', { culprit: change('server', { isNeeded: true }) }), own)).toEqual([['server', 'client']])
  expect(causes(logging('client', { culprit: change('server') }), own)).toEqual([['server'], ['client']])
})

test.each([
  ["OOM command not allowed when used memory > 'maxmemory'", 'password authentication failed for user "shop"', false],
  ["OOM command not allowed when used memory > 'maxmemory'", undefined, true],
  ['FATAL: password authentication failed for user "shop"', 'password authentication failed for user "shop"', true],
  ['dial tcp 10.96.0.7:80: connect: connection refused', 'password authentication failed for user "shop"', true],
  ['the order has failed', 'password authentication failed for user "shop"', true],
])('the error %j follows from a field of the spec that causes %j: %s', (error, explained, isEffect) => {
  const spec = { kind: 'PodSpec', namespace: 'shop', name: 'api' }
  const field = incident('field', { about: [spec], isLatent: true, evidence: explained ? [logQuote(explained)] : [] })
  expect(causes(logging('api', { because: [spec], evidence: [logQuote(error)] }), field)).toHaveLength(isEffect ? 1 : 2)
})

test('failures that share only a namespace are separate, and logged errors rank last', () => {
  expect(causes(logging('audit'), incident('server'))).toEqual([['server'], ['audit']])
})

test('a client that its own change broke is a cause even while its server fails', () => {
  const client = logging('client', { needs: ['server'], culprit: change('client', { isOwn: true }) })
  expect(causes(client, incident('server'))).toEqual([['server'], ['client']])
})

test('logged errors are never the effect of their own effect', () => {
  const controller = logging('controller', { needs: ['held'] })
  expect(causes(controller, incident('held', { because: controller.finding.about }))).toEqual([['controller', 'held']])
})

test('failed calls without a change are no failure while their server is starting', () => {
  const verdictOf = (more) => {
    const evidence = [logQuote('dial tcp 10.96.0.7:80: connect: connection refused')]
    return diagnosisOf([logging('client', { needs: ['server'], evidence, ...more })], [workload('server')]).verdict
  }
  expect(verdictOf({})).toBe('healthy')
  expect(verdictOf({ culprit: change('client') })).toBe('unhealthy')
  expect(verdictOf({ needs: [] })).toBe('unhealthy')
  expect(verdictOf({ evidence: [logQuote('OOM command not allowed')] })).toBe('unhealthy')
})

test('the same error is one cause, unless each workload has a change of its own', () => {
  const errorKey = 'db'
  expect(diagnosisOf([incident('a', { errorKey }), incident('b', { errorKey })]).causes).toMatchObject([
    { cause: 'a; Deployment shop/b has the same error' },
  ])
  expect(causes(...['a', 'b'].map((name) => incident(name, { errorKey, culprit: change(name) })))).toEqual([['a'], ['b']])
})

test.each([
  ['is unchanged', { errorKey: 'db' }, 0],
  ['has another error', { errorKey: 'cache' }, 1],
  ['depends on the change', { errorKey: 'db', culprit: change('a') }, 1],
  ['was changed too', { errorKey: 'db', culprit: change('b', { isOwn: true }) }, 1],
])('only an unchanged workload with the same error clears a change: the other one %s', (_, other, remaining) => {
  const changed = incident('a', { errorKey: 'db', culprit: change('a', { isOwn: true }) })
  expect(remainingSuspects(changed, [changed, incident('b', other)])).toHaveLength(remaining)
})

test('errors are the same across namespaces only if they name the same server', () => {
  const keyOf = (namespace, line, exitCode = 1) =>
    errorKeyOf(
      { about: [{ namespace }], evidence: [logQuote(line)] },
      { status: { containerStatuses: [{ lastState: { terminated: { exitCode } } }] } },
    )
  const refused = (address) => `dial tcp ${address}: connection refused`
  expect([keyOf('a', refused('pg.example.com:5432')), keyOf('b', 'Error: connect ECONNREFUSED pg.example.com:5432')]).toEqual([
    'pg.example.com:5432',
    'pg.example.com:5432',
  ])
  for (const address of ['db:5432', 'db-0.db:5432', '127.0.0.1:5432'])
    expect(keyOf('a', refused(address))).not.toBe(keyOf('b', refused(address)))
  expect(keyOf('a', 'startup failed')).toBeUndefined()
  expect(keyOf('a', refused('pg.example.com:5432'), 137)).toBeUndefined()
})

test('the output has no internal fields', () => {
  const [cause] = diagnosisOf([logging('client', { culprit: change('client') })]).causes
  expect(cause.changes).toEqual(['Deployment shop/client was changed'])
  for (const key of ['isLogged', 'culprit', 'sharedWith', 'because']) expect(cause).not.toHaveProperty(key)
})
