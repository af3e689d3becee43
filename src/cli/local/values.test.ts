import { expect, it } from 'vitest'
import { portList } from './values.js'

it.each([
  ['8080', undefined, [8080]],
  ['65535, 1,1', undefined, [1, 65_535]],
  ['80', [443], [80, 443]],
  ['none', undefined, []],
])('parses the ports %j after %j', (text, earlier, ports) => expect(portList(text, earlier)).toEqual(ports))

it.each(['', '0', '65536', '80,', '80-90', '0x50', 'all'])('rejects the ports %j', (text) => {
  expect(() => portList(text)).toThrow('ports from 1 to 65535')
})
