import { expect, it } from 'vitest'
import { parseFlags } from '../../component-base/flags/flags.js'
import { table } from './flags.js'
import { disabledPodSubresources } from './pod-subresources.js'

const disabled = (value: string) => disabledPodSubresources(parseFlags(table, [`--disable-pod-subresources=${value}`]))

it('accepts the optional subresources', () => {
  const names = ['attach', 'dynamic', 'ephemeralcontainers', 'eviction', 'exec', 'log', 'portforward', 'proxy', 'resize']
  expect(disabled(names.join(','))).toEqual(names)
})

it.each([
  ['exec,status', 'pod subresource "status" is required for core pod lifecycle'],
  ['binding', 'pod subresource "binding" is required'],
  ['logs', 'unknown pod subresource "logs", valid values are: attach, dynamic,'],
])('rejects %s', (value, message) => expect(() => disabled(value)).toThrow(message))
