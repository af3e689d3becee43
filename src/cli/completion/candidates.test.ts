import { expect, test } from 'vitest'
import { createProgram } from '../program.js'
import { candidates } from './candidates.js'

const program = await createProgram()
const after = (...words: string[]) => candidates(program, words, () => ['default', 'dev'])

test('completes commands by prefix and omits hidden ones', () => {
  expect(after('dr')).toEqual(['drill'])
  expect(after('drill', 'st')).toEqual(['start'])
  expect(after('')).toContain('up')
  expect(after('')).not.toContain('machine')
})

test('completes flags, flag values and cluster names', () => {
  expect(after('up', '--et')).toEqual(['--etcd'])
  expect(after('up', '--etcd', '')).toEqual(['embedded', 'stacked', 'external'])
  expect(after('status', 'de')).toEqual(['default', 'dev'])
  expect(after('kill', 'cp-1', '-c', 'dev')).toEqual(['dev'])
  expect(after('kill', '')).toEqual([])
})

test('a name that a shell would interpret is never offered', () => {
  const names = ['dev', 'dev$(injected)', 'dev\nup', 'dev\u001b[2J', 'dev x']
  expect(candidates(program, ['status', 'de'], () => names)).toEqual(['dev'])
})
