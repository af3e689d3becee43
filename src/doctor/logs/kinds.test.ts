import { expect, test } from 'vitest'
import { factOf } from './facts.js'
import { kindOf, kindRuleOf, kindRules } from './kinds.js'

const application = { isDatabase: false, isCollector: false }
const database = { ...application, isDatabase: true }

const rows = [
  ['the server rejected a request', 'client', 'WARN GET /admin 403'],
  ['an access log has a rejection', 'client', '10.0.0.7 - - [02/Mar/2026:10:00:00 +0000] "\\x16\\x03" 400 157 "-" "-"'],
  ['a health check passed', undefined, 'GET /healthz 200'],
  ['a request succeeded', 'success', 'GET /errors 200'],
  ['other work succeeded', 'success', 'INFO processed order 7'],
  ['debug output', undefined, 'DEBUG cache lookup failed'],
  ['any other routine line', 'other', 'INFO order 7 completed with an error'],
  ['a database has no free connection', 'error', '[Warning] Aborted connection 9: Too many connections'],
  ['a client hung up or misbehaved', 'client', 'http: TLS handshake error from 10.0.0.7:51234: EOF'],
  ['the server rejected a named client', 'client', 'ERROR invalid token from 10.0.0.7'],
  ['a database rejected a statement', 'client', 'FATAL:  password authentication failed for user "shop"', database],
  ['the program crashed', 'fatal', 'FATAL:  password authentication failed for user "shop"'],
  ['the server failed a request', 'failedWork', 'WARN POST /orders 500'],
  ['an error made the program skip work', 'error', 'ERROR cannot decode message 7, skipping it'],
  ['the program tolerated an error', 'handled', 'ERROR cannot read the theme, skipping it'],
  ['telemetry was lost', 'telemetry', 'ERROR failed to export traces'],
  ['a warning', 'warning', 'WARN request to the cache failed'],
  ['the program tries again', 'error', 'ERROR payment failed, retrying'],
  ['the server rejected an unnamed client', 'error', 'ERROR payment declined'],
  ['a unit of work failed', 'failedWork', 'ERROR payment failed'],
  [undefined, 'error', 'ERROR failed to export traces', { ...application, isCollector: true }],
]

test.each(rows)('the rule "%s" gives the kind %s', (name, kind, line, role = application) => {
  expect(kindRuleOf(line, factOf(line), role)?.name).toBe(name)
  expect(kindOf(line, factOf(line), role)).toBe(kind)
})

test('every rule has a row', () => {
  expect(rows.flatMap(([name]) => name ?? [])).toEqual(kindRules.map(({ name }) => name))
})

test.each([
  ['[alert] 23#23: 3 worker_connections are not enough while connecting to upstream, request: "GET /healthz HTTP/1.1"', 'failedWork'],
  ['the rule has sent an ALERT', 'success'],
])('"alert" is a level only in brackets: %s', (line, kind) => {
  expect(kindOf(line, factOf(line), application)).toBe(kind)
})
