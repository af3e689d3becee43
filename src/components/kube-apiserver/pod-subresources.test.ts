import { expect, it } from 'vitest'
import { parseFlags } from '../../component-base/flags/flags.js'
import { table } from './flags.js'
import { disabledPodSubresources } from './pod-subresources.js'

const disabled = (value: string) => disabledPodSubresources(parseFlags(table, [`--disable-pod-subresources=${value}`]))

it('accepts the optional subresources', () => expect(disabled('exec,dynamic')).toEqual(['exec', 'dynamic']))

it.each([
  ['exec,status', 'pod subresource "status" is required for core pod lifecycle'],
  ['logs', 'unknown pod subresource "logs", valid values are: attach, dynamic,'],
])('rejects %s', (value, message) => expect(() => disabled(value)).toThrow(message))
