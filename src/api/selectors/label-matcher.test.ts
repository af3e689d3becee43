import { describe, expect, it } from 'vitest'
import { seededRandom } from '../../base/random.js'
import { type Labels, parseLabelSelector } from './label.js'

describe('matching labels', () => {
  it.each([
    ['distinct keys', (i: number) => `!k${i}`],
    ['one key', (i: number) => `a!=v${i}`],
  ])('reads each label only a few times for 20,000 terms on %s', (_, term) => {
    const selector = parseLabelSelector(Array.from({ length: 20_000 }, (_, i) => term(i)).join())
    let reads = 0
    const counted = (labels: Labels) =>
      new Proxy(labels, {
        getOwnPropertyDescriptor(target, key) {
          reads++
          return Reflect.getOwnPropertyDescriptor(target, key)
        },
      })
    expect(selector.matches(counted({ a: 'b' }))).toBe(true)
    expect(selector.matches(counted({ a: 'v7', k7: '' }))).toBe(false)
    expect(reads).toBeLessThan(10)
  })

  it('gives the conjunction of the terms, in short and in long selectors', () => {
    const random = seededRandom(1)
    const pick = <T>(items: readonly T[]) => items[Math.floor(random.next() * items.length)] as T
    const terms = ['a', 'b'].flatMap((key): [string, (labels: Labels) => boolean][] => [
      [key, (labels) => key in labels],
      [`!${key}`, (labels) => !(key in labels)],
      [`${key}=1`, (labels) => labels[key] === '1'],
      [`${key}!=2`, (labels) => labels[key] !== '2'],
      [`${key} in (2,x)`, (labels) => labels[key] === '2' || labels[key] === 'x'],
      [`${key} notin (1,)`, (labels) => labels[key] !== '1' && labels[key] !== ''],
      ...[1, 2].map((n): [string, (labels: Labels) => boolean] => [`${key}>${n}`, (labels) => Number.parseInt(labels[key] ?? '') > n]),
      ...[2, 3].map((n): [string, (labels: Labels) => boolean] => [`${key}<${n}`, (labels) => Number.parseInt(labels[key] ?? '') < n]),
    ])
    const padding = Array.from({ length: 40 }, (_, i) => `!k${i}`)
    for (let round = 0; round < 2000; round++) {
      const chosen = [pick(terms), pick(terms), pick(terms)]
      const labels = Object.fromEntries(['a', 'b'].filter(() => random.next() > 0.25).map((key) => [key, pick(['', '1', '2', '3', 'x'])]))
      const text = [...chosen.map(([term]) => term), ...(round % 2 ? padding : [])].join()
      expect(parseLabelSelector(text).matches(labels), `${text} of ${JSON.stringify(labels)}`).toBe(
        chosen.every(([, test]) => test(labels)),
      )
    }
  })

  it('compares 64-bit integers only', () => {
    expect(() => parseLabelSelector('a>9223372036854775808')).toThrow('the value must be an integer')
    expect(parseLabelSelector('a>1').matches({ a: '9223372036854775807' })).toBe(true)
    expect(parseLabelSelector('a>1').matches({ a: '9223372036854775808' })).toBe(false)
    expect(parseLabelSelector('a>1').matches({ a: `${'0'.repeat(30)}2` })).toBe(true)
  })
})
