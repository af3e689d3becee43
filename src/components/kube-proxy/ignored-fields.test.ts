import { expect, it } from 'vitest'
import { changesResult } from '../../component-base/ignored/ignored-settings.js'
import { ignoredProxyFields } from './ignored-fields.js'

it.each([
  [true, true],
  [false, false],
  [null, false],
])('with localhostNodePorts %s, the iptables mode changes a result: %s', (localhostNodePorts, expected) => {
  const ignored = ignoredProxyFields({ mode: 'iptables', iptables: { localhostNodePorts } })
  expect(ignored.some(({ impact }) => impact === changesResult)).toBe(expected)
})
