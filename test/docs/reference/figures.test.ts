/** Keeps the published figures equal to bench/results.json. `make docs` regenerates them. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readRuns } from '../../../bench/results/format.js'
import { pages, withFigures } from '../../../bench/results/pages.js'
import { root } from '../pages.js'

const read = (page: string): string => readFileSync(join(root, page), 'utf8')

test.each(pages)('%s has the recorded figures', async (page) => {
  await expect(withFigures(read(page), readRuns(root))).toMatchFileSnapshot(join(root, page))
})

test('the benchmarks page shows every recorded benchmark', () => {
  const page = read('docs/internals/benchmarks.md')
  expect(Object.keys(readRuns(root)).filter((name) => !page.includes(`<!-- figures: ${name} -->`))).toEqual([])
})

test('a missing end marker does not delete handwritten text', () => {
  expect(() => withFigures('<!-- figures: up -->\nText\n<!-- figures: dns -->\n<!-- end -->', readRuns(root))).toThrow('no end marker')
})
