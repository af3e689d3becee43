import { describe, expect, it } from 'vitest'
import { durationMs, FlagError, type FlagTable, parseFlags } from './flags.js'

const table: FlagTable = {
  component: 'kube-test',
  definitions: [
    { name: 'name', type: 'string', default: 'x' },
    { name: 'on', type: 'bool', default: 'false' },
    { name: 'count', type: 'int', default: '3' },
    { name: 'wait', type: 'duration', default: '1m0s' },
    { name: 'servers', type: 'strings', default: '[]' },
    { name: 'exotic', type: 'string', default: 'plain' },
    { name: 'version', type: 'version[=true]' },
    { name: 'kube-api-content-type', type: 'string', default: 'application/vnd.kubernetes.protobuf' },
  ],
  implemented: new Set(['name', 'on', 'count', 'wait', 'servers', 'version']),
}

describe('flags', () => {
  it('have their defaults', () => {
    const flags = parseFlags(table, [])
    expect([flags.string('name'), flags.bool('on'), flags.int('count'), flags.durationMs('wait'), flags.list('servers')]).toEqual([
      'x',
      false,
      3,
      60_000,
      [],
    ])
  })
  it('are read in every spelling', () => {
    const flags = parseFlags(table, ['--name', 'y', '--on', '--count=5', '--servers=a,b', '--servers', 'c'])
    expect([flags.string('name'), flags.bool('on'), flags.int('count'), flags.list('servers')]).toEqual(['y', true, 5, ['a', 'b', 'c']])
  })
  it.each([
    ['--nope', /unknown flag: --nope/],
    ['--count=many', /invalid argument "many" for "--count"/],
    ['--wait=soon', /invalid duration/],
    ['--name', /flag needs an argument/],
    ['stray', /invalid argument "stray": expected a flag/],
    ['--exotic=other', /--exotic: the flag is not implemented in Quorate's kube-test/],
  ])('reject %s', (argument, message) => {
    expect(() => parseFlags(table, [argument])).toThrow(FlagError)
    expect(() => parseFlags(table, [argument])).toThrow(message)
  })
  it('accept an unimplemented flag at its default', () => {
    expect(parseFlags(table, ['--exotic=plain']).string('exotic')).toBe('plain')
  })
  it('accept only the supported media types', () => {
    for (const type of ['', 'application/json']) expect(() => parseFlags(table, [`--kube-api-content-type=${type}`])).not.toThrow()
    expect(() => parseFlags(table, ['--kube-api-content-type=text/plain'])).toThrow(/not implemented/)
  })
  it('use the implied value of their type when no value is passed', () => {
    const flags = parseFlags(table, ['--version', '--name=y'])
    expect([flags.string('version'), flags.string('name')]).toEqual(['true', 'y'])
    expect(parseFlags(table, ['--version=v1.2.3']).string('version')).toBe('v1.2.3')
  })
  it('parse durations', () => {
    expect(['1h30m', '250ms', '0', '1.5s'].map((text) => durationMs(text))).toEqual([5_400_000, 250, 0, 1500])
  })
})
