import { describe, expect, it } from 'vitest'
import { parseFieldSelector } from '../../api/selectors/field.js'
import { requestInfo } from '../request-info.js'
import type { Cell, Layout } from './cell.js'
import { compileFilter } from './filter.js'

const layout = { fieldNames: ['spec.nodeName'] } as unknown as Layout
const filterOf = (selector: string) => compileFilter(layout, { namespace: '', fields: parseFieldSelector(selector) })
const cell = (name: string, node = '') => ({ key: `ns/${name}`, fields: [node] }) as unknown as Cell

describe('field selectors', () => {
  it('do not share a watch with a different selector that reads the same without escapes', () => {
    const [escaped, plain] = [String.raw`metadata.name!=a\,spec.nodeName\=n`, 'metadata.name!=a,spec.nodeName=n'].map(filterOf)
    expect([escaped?.matches?.(cell('b')), plain?.matches?.(cell('b'))]).toEqual([true, false])
    expect(escaped?.text).not.toBe(plain?.text)
  })

  it('read a field once, however many terms name it', () => {
    const { matches } = filterOf(Array.from({ length: 20_000 }, (_, i) => `spec.nodeName!=n${i}`).join())
    let reads = 0
    const counted = Object.defineProperty({}, 'fields', { get: () => [`other${reads++}`] }) as Cell
    expect([matches?.(counted), reads]).toEqual([true, 1])
    expect(matches?.(cell('a', 'n19999'))).toBe(false)
  })

  it.each([
    ['spec.nodeName=a,spec.nodeName=a', true],
    ['spec.nodeName==a,spec.nodeName!=b', true],
    ['spec.nodeName=a,spec.nodeName=b', false],
    ['spec.nodeName=a,spec.nodeName!=a', false],
  ])('%s selects a pod on node a: %s', (selector, expected) => {
    expect(filterOf(selector).matches?.(cell('p', 'a'))).toBe(expected)
  })

  it.each([
    ['spec.nodeName=,metadata.name==a', 'a'],
    ['metadata.name=a!b', 'a!b'],
    [String.raw`metadata.name=a\,b`, 'a,b'],
    [String.raw`metadata.name=a\\b`, String.raw`a\b`],
    [String.raw`spec.nodeName!=x\,metadata.name=a`, ''],
    ['metadata.name=a,malformed', ''],
    ['metadata.name=a/b', ''],
    ['metadata.name!=a', ''],
  ])('%s is authorized for the name "%s", which is the name that it selects', (fieldSelector, name) => {
    expect(requestInfo('GET', '/api/v1/pods', new URLSearchParams({ fieldSelector })).name).toBe(name)
    if (name) expect([name, 'other'].map((each) => filterOf(fieldSelector).matches?.(cell(each)))).toEqual([true, false])
  })
})
