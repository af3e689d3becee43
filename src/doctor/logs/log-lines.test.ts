import { expect, test } from 'vitest'
import { evidenceText } from './evidence.js'
import { shownLines, errorLine } from './log-lines.js'

test('the exception counts, not the stack trace below it', () => {
  const go = ['starting', 'panic: open /etc/app.yaml: no such file or directory', '', 'goroutine 1 [running]:', 'main.main()']
  expect(errorLine(go)).toBe('panic: open /etc/app.yaml: no such file or directory')
  const node = [
    'throw err;',
    '^',
    '',
    "Error: Cannot find module 'express'",
    '    at require (node:internal)',
    "  code: 'MODULE_NOT_FOUND',",
    '}',
  ]
  expect(errorLine([...node, '', 'Node.js v20.20.2'])).toBe("Cannot find module 'express'")
  const java = ['Exception in thread "main" java.lang.IllegalStateException: no pool', '\tat App.main(App.java:3)']
  expect(errorLine([...java, 'Caused by: java.net.ConnectException: Connection refused', '\t... 5 more'])).toBe(
    'Caused by: java.net.ConnectException: Connection refused',
  )
  const rust = ["thread 'main' panicked at src/main.rs:2:5:", 'port is taken', 'note: run with `RUST_BACKTRACE=1`']
  expect(errorLine(rust)).toBe("thread 'main' panicked at src/main.rs:2:5: port is taken")
})

test('selects the error about a wrong flag, not the usage text', () => {
  expect(errorLine(['flag provided but not defined: -feature-gates', 'Usage:', '  etcd [flags]', '    Start an etcd server.'])).toBe(
    'flag provided but not defined: -feature-gates',
  )
})

test('strips timestamps and structured log framing, and selects nothing from a log without errors', () => {
  expect(errorLine(['E1224 12:44:06.000000       1 run.go:72] "command failed" err="unknown flag"'])).toBe('command failed: unknown flag')
  expect(errorLine(['2026/12/24 12:44:06 listen tcp :80: bind: permission denied'])).toBe('listen tcp :80: bind: permission denied')
  expect(errorLine(['{"level":"fatal","ts":1,"msg":"no database","error":"EOF"}'])).toBe('no database: EOF')
  expect(errorLine(['serving', 'all done'])).toBeUndefined()
})

test('shows a long log from its error line, or else its end', () => {
  const trace = Array.from({ length: 20 }, (_, index) => `\tframe ${index}`)
  expect(shownLines(['begin', 'panic: nil map', ...trace]).map(evidenceText)).toEqual([
    'log: panic: nil map',
    'log: frame 0',
    'log: frame 1',
    'log: frame 2',
    'log: frame 3',
  ])
  expect(shownLines(['1', '2', '3', '4', '5', '6']).map(evidenceText)).toEqual(['log: 2', 'log: 3', 'log: 4', 'log: 5', 'log: 6'])
})

test('hides a password before it clips the line', () => {
  expect(errorLine([`error ${'a '.repeat(150)}postgres://app:${'Vk3'.repeat(40)}@db:5432`])).toMatch(/app:\(hidden\)@db:5432$/)
})
