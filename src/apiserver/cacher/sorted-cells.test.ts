import { expect, it } from 'vitest'
import { parseFieldSelector } from '../../api/selectors/field.js'
import { parseLabelSelector } from '../../api/selectors/label.js'
import { seededRandom } from '../../base/random.js'
import type { Cell, Layout } from './cell.js'
import { CacheEvent } from './events.js'
import { compileFilter, type Filter } from './filter.js'
import { pageBefore } from './snapshot.js'
import { SortedCells } from './sorted-cells.js'

const layout = { fieldNames: ['spec.nodeName'] } as unknown as Layout
const filterOf = (namespace = '', labels = '', fields = ''): Filter =>
  compileFilter(layout, { namespace, labels: parseLabelSelector(labels), fields: parseFieldSelector(fields) })
const cellOf = (key: string, revision: number, node = '', labels = {}): Cell => ({
  key,
  revision,
  bytes: new Uint8Array(revision % 7),
  labels,
  fields: [node],
})
const textOf = (cells: Iterable<Cell>): string => [...cells].map(({ key, revision }) => `${key}@${revision}`).join()
const sorted = (model: Map<string, Cell>): Cell[] => [...model.values()].sort((a, b) => (a.key < b.key ? -1 : 1))

const filters = [
  ...['', 'a', 'ns0', 'ns3', 'z'].map((namespace) => filterOf(namespace)),
  filterOf('', '', 'spec.nodeName=n1'),
  filterOf('', '', 'spec.nodeName='),
  filterOf('ns1', 'app=a1', 'spec.nodeName=n2'),
  filterOf('', 'app=a0'),
  filterOf('', 'app='),
  filterOf('', 'app in (a0,a1)'),
  filterOf('', 'app!=a0', 'spec.nodeName!=n1'),
  filterOf('', 'constructor=x'),
  filterOf('', '', 'metadata.name=7'),
  filterOf('ns2', '', 'metadata.namespace=ns1'),
]

function randomCells(seed: number) {
  const random = seededRandom(seed)
  const pick = (count: number): number => Math.floor(random.next() * count)
  const randomKey = (): string => `ns${pick(4)}/${pick(1_000)}`
  const randomCell = (revision: number): Cell =>
    cellOf(randomKey(), revision, ['', 'n1', 'n2'][pick(3)], [{}, { app: '' }, { app: 'a0' }, { app: 'a1' }][pick(4)])
  return { pick, randomKey, randomCell }
}

it('agrees with a sorted array while it grows over many blocks and shrinks to nothing', () => {
  const { randomKey, randomCell } = randomCells(1)
  const cells = new SortedCells()
  const model = new Map<string, Cell>()
  const check = (): void => {
    const all = sorted(model)
    expect(cells.size).toBe(all.length)
    expect(cells.bytes).toBe(all.reduce((sum, { bytes }) => sum + bytes.length, 0))
    for (const filter of filters) {
      for (const after of ['', randomKey(), 'zz']) {
        const inside = all.filter(({ key }) => key.startsWith(filter.prefix) && key > after)
        const matching = inside.filter((cell) => filter.matches?.(cell) ?? true)
        expect(cells.count({ prefix: filter.prefix, after })).toBe(inside.length)
        expect(textOf(cells.select(filter, after))).toBe(textOf(matching))
        expect(textOf(cells.select(filter, after, 3))).toBe(textOf(matching.slice(0, 3)))
      }
    }
  }
  check()
  for (let revision = 1; revision <= 6_000; revision++) {
    const cell = randomCell(revision)
    expect(cells.set(cell)).toBe(model.get(cell.key))
    model.set(cell.key, cell)
    if (revision === 3_000) {
      for (const key of [...model.keys()].slice(0, 100)) model.delete(key)
      cells.replace(sorted(model))
    }
    if (revision % 1_000 === 0) check()
  }
  for (const cell of [...model.values()]) {
    expect(cells.delete(cell.key)).toBe(cell)
    model.delete(cell.key)
    if (model.size % 500 === 0) check()
  }
  expect(cells.delete('ns0/0')).toBeUndefined()
})

it('returns the pages of an earlier state, whatever has changed since', () => {
  const { pick, randomKey, randomCell } = randomCells(2)
  const cells = new SortedCells()
  for (let revision = 1; revision <= 1_000; revision++) cells.set(randomCell(revision))
  const earlier = cells.range('')
  const undone: CacheEvent[] = []
  for (let revision = 1_001; revision <= 2_500; revision++) {
    const cell = pick(3) > 0 ? randomCell(revision) : undefined
    const old = cell ? cells.set(cell) : cells.delete(randomKey())
    if (cell || old) undone.push(new CacheEvent(layout, revision, cell, old))
  }
  for (const filter of filters) {
    const inside = earlier.filter(({ key }) => key.startsWith(filter.prefix))
    const listed: Cell[] = []
    for (let following = 1; following > 0; ) {
      const page = pageBefore(cells, undone, { filter, after: listed.at(-1)?.key ?? '', limit: 70 })
      listed.push(...page.cells)
      following = page.following
      expect(page.cells.length).toBeLessThanOrEqual(70)
      expect(following).toBe(page.cells.length < 70 ? 0 : inside.filter(({ key }) => key > (listed.at(-1) as Cell).key).length)
    }
    expect(textOf(listed)).toBe(textOf(inside.filter((cell) => filter.matches?.(cell) ?? true)))
  }
})

/** Returns how many cells the second of two equal lists tests. */
function testedBy(cells: SortedCells, filter: Filter, limit?: number): number {
  let tested = 0
  cells.select(filter, '', limit)
  cells.select({ ...filter, matches: (cell) => ++tested > 0 && (filter.matches?.(cell) ?? true) }, '', limit)
  return tested
}

function thousandPods(): SortedCells {
  const cells = new SortedCells()
  for (let i = 0; i < 1_000; i++) {
    const labels = Object.fromEntries(Array.from({ length: 10 }, (_, k) => [`label${k}`, `v${i % 50}`]))
    cells.set(cellOf(`ns/${i}`, i, `n${i % 100}`, { ...labels, all: 'same' }))
  }
  return cells
}

it.each([
  ['', 'spec.nodeName=n1', 10],
  ['label0=v1', '', 20],
  ['all=same,label0=v1', '', 20],
  ['', 'metadata.namespace=ns,metadata.name=7', 1],
  ['', 'spec.nodeName=none', 0],
])('tests only the matches of the labels "%s" and the fields "%s"', (labels, fields, count) => {
  expect(testedBy(thousandPods(), filterOf('', labels, fields))).toBe(count)
})

it('tests no cell after the end of a page', () => {
  expect(testedBy(thousandPods(), filterOf(), 5)).toBe(5)
})

it('indexes eight labels and scans for more, but always indexes a field', () => {
  const cells = thousandPods()
  const tested = Array.from({ length: 10 }, (_, k) => testedBy(cells, filterOf('', `label${k}=v1`)))
  expect(tested).toEqual([20, 20, 20, 20, 20, 20, 20, 20, 1_000, 1_000])
  expect(testedBy(cells, filterOf('', '', 'spec.nodeName=n1'))).toBe(10)
})

it('drops the formats of its cells after a whole interval without a list', () => {
  const cells = thousandPods()
  const cell = cells.get('ns/1') as Cell
  cell.forms = { metadataEnd: 1 }
  for (let interval = 0; interval < 3; interval++) {
    cells.select(filterOf())
    cells.dropUnusedForms()
  }
  expect(cell.forms).toBeDefined()
  cells.dropUnusedForms()
  expect(cell.forms).toBeUndefined()
})
