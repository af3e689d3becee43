import { expect, it } from 'vitest'
import { seededRandom } from '../../base/random.js'
import type { Cell } from './cell.js'
import { SortedCells } from './sorted-cells.js'

const cellOf = (key: string, revision: number): Cell => ({ key, revision, bytes: new Uint8Array(revision % 7), labels: {}, fields: [] })
const textOf = (cells: Iterable<Cell>): string => [...cells].map(({ key, revision }) => `${key}@${revision}`).join()

it('agrees with a sorted array while it grows over many blocks and shrinks to nothing', () => {
  const random = seededRandom(1)
  const pick = (count: number): number => Math.floor(random.next() * count)
  const randomKey = (): string => `ns${pick(4)}/${pick(1_000)}`
  const cells = new SortedCells()
  const model = new Map<string, Cell>()
  const sorted = (): Cell[] => [...model.values()].sort((a, b) => (a.key < b.key ? -1 : 1))
  const check = (): void => {
    const all = sorted()
    expect(cells.size).toBe(all.length)
    expect(cells.bytes).toBe(all.reduce((sum, { bytes }) => sum + bytes.length, 0))
    for (const prefix of ['', 'a/', 'ns0/', 'ns1/', 'ns3/', 'z/']) {
      const inside = all.filter(({ key }) => key.startsWith(prefix))
      expect(cells.last(prefix)).toBe(inside.at(-1))
      for (const after of ['', randomKey(), 'zz'])
        expect(textOf(cells.range(prefix, after))).toBe(textOf(inside.filter(({ key }) => key > after)))
    }
  }
  check()
  for (let revision = 1; revision <= 6_000; revision++) {
    const cell = cellOf(randomKey(), revision)
    expect(cells.set(cell)).toBe(model.get(cell.key))
    model.set(cell.key, cell)
    if (revision === 3_000) cells.replace(sorted())
    if (revision % 500 === 0) check()
  }
  for (const cell of [...model.values()]) {
    expect(cells.delete(cell.key)).toBe(cell)
    model.delete(cell.key)
    if (model.size % 250 === 0) check()
  }
})
