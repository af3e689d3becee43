import { expect, test } from 'vitest'
import { vocabulary } from '../credentials/vocabulary.js'
import { redactWords } from '../allowlist/words.js'
import { digestOf, unresolvedEntries } from './digest.js'

const samples = {
  fatal: [
    '\u001b[31mFTL\u001b[0m db.go:39 > not authorized on shop',
    'panic: nil map\n\ngoroutine 1 [running]:\nmain.main()\n\t/app/main.go:9',
    '{"level":60,"msg":"no license"}',
    'FATAL: password authentication failed for user "app"',
  ],
  failedWork: [
    '10.0.0.1 - - "GET /cart HTTP/1.1" 502 157 "https://shop.example.com/"',
    '10.0.0.1:5409 web api/<NOSRV> 0/-1/-1/-1/0 503 217 - - SC-- 1/1/0/0/0 0/0 "GET / HTTP/1.1"',
    '[error] 7#7: *1 connect() failed (111: Connection refused) while connecting to upstream, client: 10.0.0.1, request: "GET / HTTP/1.1"',
    '{"level":"info","method":"GET","status":500}',
    'level=info msg="finished unary call" grpc.code=Unavailable',
    'ERROR Processing failed: Request timed out',
    'GET https://api.example.com/rates returned status 401',
    'ERROR payment failed after 3 attempts',
    'ERROR order 7 failed trace_id=ab12 span_id=cd34',
  ],
  error: [
    'Traceback (most recent call last):\n  File "app.py", line 3\nKeyError: 7',
    'ERROR sync failed\njava.lang.IllegalStateException: closed\n\tat a.B.c(B.java:1)\nCaused by: java.net.ConnectException: refused',
    'psql: error: connection to server at "db" failed: FATAL:  password authentication failed for user "app"',
    '1:S 01 Feb 2026 11:10:00.001 # Error condition on socket for SYNC: Connection refused',
    '{"level":"error","msg":"the pool is exhausted"}',
    "wget: bad address 'web'",
    'http: panic serving 10.0.0.1:4000: runtime error: index out of range',
  ],
  warning: ['WARN Connection to node -1 could not be established'],
  client: [
    '10.0.0.1:4581 [02/Jan/2030:10:00:00.865] web web/<NOSRV> -1/-1/-1/-1/4 400 0 - - CR-- 1/1/0/0/0 0/0 "<BADREQ>"',
    '10.0.0.1 - - [02/Jan/2030:10:00:00 +0000] "" 400 157 "-" "-"',
    '198.51.100.7 - - "GET /error.php HTTP/1.1" 404 0 "https://example.com/"',
    '198.51.100.7 - - "GET /api/v1/pods HTTP/1.1" 403 0',
    '[error] 29#29: *8 open() "/srv/.env" failed (2: No such file or directory)',
    '[error] 29#29: *9 access forbidden by rule, client: 198.51.100.7',
    '198.51.100.7:4011 https/1: SSL handshake failure',
    '[Warning] Aborted connection 29 to db: (Got an error reading communication packets)',
    '2026-01-01 10:00:00 UTC [71] FATAL:  password authentication failed for user "admin"\nDETAIL:  Role "admin" does not exist.',
    'WARN Unexpected error\norg.apache.kafka.common.network.InvalidReceiveException: Invalid receive',
    '2026-01-01 10:00:00 UTC [71] FATAL:  connection to client lost',
    'ERROR invalid token from 198.51.100.7',
    '{"level":"error","method":"GET","path":"/x","status":404}',
    'level=error msg="finished unary call" grpc.code=NotFound',
  ],
  telemetry: ['ERROR failed to export traces: Post "https://traces.example.com/v1/traces": i/o timeout'],
  handled: ['ERROR Reconciler error: the object has been modified', 'ERROR cache unreachable, falling back to the database'],
  success: ['"GET /errors HTTP/1.1" 200 12', 'sync done: errors=0', 'INFO Processed 503 items'],
  other: ['level=info msg="the last ERROR was yesterday"', 'starting with timeout=30s', 'loaded rules: FATAL=0'],
}
const pairs = Object.entries(samples).flatMap(([kind, logs]) => logs.map((log) => [kind, log]))
const digest = (lines) => digestOf(lines.map((text) => ({ ms: 0, text })))
const kindsOf = (log) => digest(log.split('\n')).entries.map(({ kind }) => kind)

test.each(pairs)('%s: %s', (kind, log) => {
  expect(kindsOf(log)).toEqual([kind])
})

test('the redaction of a bundle turns no noise into an error, and keeps successes', () => {
  const policy = { isKnown: (word) => vocabulary.has(word), isName: () => false, keepsNumbers: true, hide: () => 'x' }
  for (const kind of ['client', 'telemetry', 'handled', 'success'])
    for (const log of samples[kind]) expect.soft(kindsOf(redactWords(log, policy)), redactWords(log, policy)).toEqual([kind])
})

test('a recovery resolves a connection error unless it returns', () => {
  const refused = 'dial tcp db:5432: connection refused'
  const unresolved = (...lines) => unresolvedEntries(digest(lines), 3).map(({ text }) => text)
  expect(unresolved(refused, 'connected')).toEqual(['connected'])
  expect(unresolved(refused, 'not connected')).toContain(refused)
  expect(unresolved(refused, 'connected', refused)).toHaveLength(3)
})

test('a template counts the errors that differ in a value, and keeps servers apart', () => {
  const lines = ['tea', 'milk', 'rice'].map((item) => `ERROR cannot reserve ${item} for the cart: dial tcp stock:80: connection refused`)
  const { templates } = digest([...lines, lines[0].replace('stock', 'depot')])

  expect(templates.map(({ latest, entries }) => `${latest.fact.host} ${entries.length}`)).toEqual(['stock 3', 'depot 1'])
})

test('lines that differ only in times and IDs share their kind, and a status or a fact is never shared', () => {
  const lines = [
    '10:00:01 INFO request 6f1c2a9e GET /items status=200',
    '10:00:02 INFO request 0d8e7a13 GET /items status=200',
    '10:00:03 INFO request 41d74b0a GET /items status=500',
    '10:00:04 INFO dial tcp db-6f1c2a9e:5432: connection refused',
    '10:00:05 INFO dial tcp db-0d8e7a13:5432: connection refused',
  ]
  const { entries } = digestOf(lines.map((text, at) => ({ ms: at * 1000, text })))
  const alone = lines.flatMap((text, at) => digestOf([{ ms: at * 1000, text }]).entries)
  expect(entries).toEqual(alone)
  expect(entries.map(({ kind }) => kind).slice(0, 3)).toEqual(['success', 'success', 'failedWork'])
})
