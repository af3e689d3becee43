import { expect, test } from 'vitest'
import { joinHostPort, splitHostPort } from './host-port.js'

test.each([
  ['example.com:443', 'example.com', 443],
  ['[fd00::1]:65535', 'fd00::1', 65_535],
  [':0', '', 0],
])('splits and joins %s', (text, host, port) => {
  expect(splitHostPort(text)).toEqual({ host, port })
  expect(joinHostPort(host, port)).toBe(text)
})

test.each(['example.com', 'example.com:', 'example.com:https', 'example.com:65536', '[fd00::1]'])('finds no port in %s', (text) => {
  expect(splitHostPort(text)).toBeUndefined()
})
