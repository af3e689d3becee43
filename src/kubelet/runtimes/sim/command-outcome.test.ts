import { expect, test } from 'vitest'
import { commandOutcome } from './command-outcome.js'

const never = Number.POSITIVE_INFINITY
const env = [
  { name: 'PORT', value: '80' },
  { name: 'SECRET', valueFrom: { secretKeyRef: { name: 'a', key: 'b' } } },
]
const outcomeOf = (script: string) => commandOutcome({ name: 'main', command: ['/bin/sh', '-c'], args: [script], env })

test.each([
  ['echo expired; exit 3', 0, 3],
  ['echo $SECRET >&2 && exit 3', 0, 3],
  ['false; exit', 0, 1],
  ['exit 3 || sleep infinity', 0, 3],
  ['false && exit 1; sleep 2m', 120_000, 0],
  ['true ||\n exit 1 # exit 2\n sleep 0.5', 500, 0],
  ['sh -c "exit 3" || sleep infinity', never, 0],
  ['exec sleep 5; exit 1', 5_000, 0],
  ['sleep $PORT; sleep $(PORT)', 160_000, 0],
  ['httpd -f &', 0, 0],
  ["trap 'exit 0' TERM; sleep 9 & sleep 4; wait", 9_000, 0],
  ['tail -n+1 -F /log & wait; exit 1', never, 0],
  ['tail -n 5 /log', 0, 0],
])('%j exits after %d ms with %d', (script, afterMs, code) => {
  expect(outcomeOf(script).exit).toEqual({ afterMs, code })
})

test.each([
  'httpd -f; exit 1',
  'httpd -f & wait',
  'httpd -f &> /dev/null',
  'while true; do date; done',
  'if false; then exit 1; fi; sleep 9',
  '(exit 3); sleep 9',
  'echo a | nc -l',
  'echo $(httpd -f)',
  'sleep $SECRET',
  'exit $SECRET',
  'trap "sleep 9" EXIT',
  'cat',
  'tail -n 5',
  'cat /dev/zero',
  "echo 'unclosed",
])('the exit of %j is not predicted', (script) => {
  expect(outcomeOf(script).exit).toBeUndefined()
})

test.each([
  [{}, undefined],
  [{ args: ['false'] }, { afterMs: 0, code: 1 }],
  [{ command: ['sh'] }, { afterMs: 0, code: 0 }],
  [
    { command: ['sh'], stdin: true },
    { afterMs: never, code: 0 },
  ],
  [{ command: ['sh', 'start.sh'] }, undefined],
])('a container with %j has the exit %j', (fields, exit) => {
  expect(commandOutcome({ name: 'main', ...fields }).exit).toEqual(exit)
})

test('the output has the lines that are known, up to the first unknown program', () => {
  const script = `echo "on :$PORT" '$PORT'; echo $SECRET; echo hidden > /file; false && echo skipped; httpd -f; echo late`
  expect(outcomeOf(script).lines).toEqual(['on :80 $PORT'])
})
