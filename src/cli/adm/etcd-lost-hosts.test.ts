import { PassThrough } from 'node:stream'
import { Command } from 'commander'
import { expect, it } from 'vitest'
import { consentOf, lostOption } from './etcd-lost-hosts.js'

const stream = (isTTY: boolean) => Object.assign(new PassThrough(), { isTTY })

it('collects the names of repeated flags', () => {
  const command = new Command().addOption(lostOption()).parse(['--lost', 'a, b,', '--lost=fd00::1'], { from: 'user' })
  expect(consentOf(command.opts()).lost).toEqual(['a', 'b', 'fd00::1'])
})

it.each([
  [false, true],
  [true, false],
])('does not ask unless both streams are a terminal (input %s, output %s)', (input, output) => {
  expect(consentOf({}, { input: stream(input), output: stream(output) })).toEqual({ lost: [] })
})

it.each([
  ['cp-1, cp-2\n', ['cp-1', 'cp-2']],
  ['\n', []],
  ['', []],
])('shows the silent hosts, and reads %j', async (typed, names) => {
  const terminal = { input: stream(true), output: stream(true) }
  terminal.input.end(typed)
  expect(await consentOf({}, terminal).askForLost([{ name: 'cp-1', address: '10.0.0.1' }])).toEqual(names)
  expect(String(terminal.output.read())).toContain('cp-1 (10.0.0.1)')
})
