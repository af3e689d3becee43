import { expect, it } from 'vitest'
import { unusedInKubernetes } from '../../component-base/ignored/ignored-settings.js'
import { ignoredProxyFields } from './ignored-fields.js'

it.each([
  ['iptables', []],
  [undefined, []],
  ['nftables', [unusedInKubernetes]],
])('in the mode %s, localhostNodePorts has the impacts %j', (mode, expected) => {
  expect(ignoredProxyFields({ mode, iptables: { localhostNodePorts: true } }).map(({ impact }) => impact)).toEqual(expected)
})
