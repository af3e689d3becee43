import { describe, expect, it } from 'vitest'
import { ProtoError } from '../../base/protowire.js'
import { parseFieldSet } from './embedded-json.js'

const parse = (text: string) => parseFieldSet(new TextEncoder().encode(text))
const setOf = (name: string) => JSON.stringify({ [`f:${name}`]: {} })

describe('field sets', () => {
  it('shares a set only between equal texts', () => {
    expect(parse(setOf('a'))).toBe(parse(setOf('a')))
    expect(parse(setOf('b'))).toEqual({ 'f:b': {} })
  })

  it('forgets a set after many others', () => {
    const first = parse(setOf('a'))
    for (let i = 0; i < 200; i++) parse(setOf(String(i).padEnd(1000, 'x')))
    expect(parse(setOf('a'))).not.toBe(first)
    expect(parse(setOf('a'))).toEqual(first)
  })

  it('does not keep a large set', () => {
    const text = setOf('x'.repeat(20_000))
    expect(parse(text)).not.toBe(parse(text))
  })

  it('rejects invalid JSON every time', () => {
    expect(() => parse('{')).toThrow(ProtoError)
    expect(() => parse('{')).toThrow(ProtoError)
  })
})
