import { expect, it } from 'vitest'
import { parseScript, parseStep } from './step.js'

it.each([
  ['node add --control-plane', { text: 'node add --control-plane', target: 'add', isForced: true, clockHours: 0 }],
  ['restore --no-force', { text: 'restore', target: '', isForced: false, killAfterSeconds: undefined }],
  ['restore-on cp-1 --kill-after=1.5 --clock=-24', { text: 'restore-on cp-1', target: 'cp-1', killAfterSeconds: 1.5, clockHours: -24 }],
])('reads "%s"', (line, expected) => {
  expect(parseScript(line).map(parseStep)).toMatchObject([expected])
})

it.each(['recover --no-force', 'restore --no-force --kill-after=1', 'restore --kill-after=0', 'unfence'])('rejects "%s"', (line) => {
  expect(() => parseScript(line)).toThrow('unknown step')
})
