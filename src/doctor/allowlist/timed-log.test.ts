import { expect, test } from 'vitest'
import { Names } from './names.js'
import { treatReply } from './objects.js'
import { Placeholders } from './placeholders.js'
import { Redactor } from './redactor.js'

const timedQuery = 'tailLines=2000&sinceTime=2026-01-01T00%3A00%3A00Z&timestamps=true'
const timeOf = (line: number): string => `2026-01-01T00:00:0${line}.123456789${line % 2 === 0 ? 'Z' : '+02:00'} `
const keyMark = (word: string): string => `-----${word} PRIVATE KEY-----`

function redacted(lines: readonly string[], query: string): readonly string[] {
  const request = ['GET', `/api/v1/namespaces/shop/pods/web/log?container=main&${query}`]
  const { text = '' } = treatReply(request, { status: 200, text: `${lines.join('\n')}\n` }, new Redactor(new Names(), new Placeholders()))
  return text.split('\n').slice(0, -1)
}

test.each<[name: string, lines: string[], remaining: number[]]>([
  ['a stack trace', ['error: hunter2', '\tat a.b(C.java:1)', '', '    at d'], [0, 1, 2, 3]],
  ['a password in a block', ['starting', 'password: |', '  admin', '  admin', 'error', 'starting'], [0, 1, 4, 5]],
  ['two blocks', ['password:', '  admin', 'error', 'token:', '  admin', 'error'], [0, 2, 3, 5]],
  ['a variable in a manifest', ['- name: DB_PASSWORD', '  value: admin'], [0, 1]],
  ['a private key', ['starting', keyMark('BEGIN'), 'admin', keyMark('END'), 'error'], [0, 1, 4]],
])('a log with %s keeps its times, and is redacted as it is without them', (_, lines, remaining) => {
  const timed = lines.map((line, at) => timeOf(at) + line)
  const plain = redacted(lines, 'tailLines=50')

  expect(redacted(timed, timedQuery)).toEqual(remaining.map((origin, at) => timeOf(origin) + plain[at]))
  expect(plain.join()).not.toMatch(/admin|hunter2/)
})

test('a line keeps its indentation, with or without a time', () => {
  const lines = [`${timeOf(0)}\terror`, `${timeOf(1)}    error`, '  error']

  expect(redacted(lines, timedQuery)).toEqual(lines)
})
