import { expect, it } from 'vitest'
import { decisiveLine } from '../errors/components/decisive-line.js'
import { asKlogText } from './json-log.js'

const line = (fields: object) => JSON.stringify({ ts: 1_700_000_000_123.456, caller: 'kubelet/server.go:9', ...fields })

it('converts the JSON of a component to its text format', () => {
  expect(asKlogText(line({ msg: 'Failed to renew the lease', v: 0, err: 'timeout', tries: 2 }))).toBe(
    'W1114 22:13:20.123000 1 kubelet/server.go:9] "Failed to renew the lease" tries=2 err="timeout"',
  )
})

it('does not take an informational line for the cause of a failure', () => {
  const journal = [line({ msg: 'Cannot start', err: 'no runtime' }), line({ msg: 'Removed failed pods', v: 0 })]
  expect(decisiveLine(journal.map(asKlogText))).toBe('Cannot start: no runtime')
})

it.each([line({ level: 'warn', msg: 'slow' }), line({ ts: 1e99, msg: 'x' }), line({}), '{"ts":1,', 'plain'])('keeps %s', (other) => {
  expect(asKlogText(other)).toBe(other)
})
