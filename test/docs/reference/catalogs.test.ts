/** Keeps the reference pages equal to the lists of checks and drills. `make docs` regenerates them. */
import { existsSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { curriculum } from '../../../src/drills/curriculum.js'
import { drills } from '../../../src/drills/drills.js'
import { runsOnOf } from '../../../src/drills/fit.js'
import { checksPage, drillsPage } from './catalog-pages.js'

test.each([
  ['docs/reference/checks.md', checksPage],
  ['docs/reference/drills.md', drillsPage],
])('%s is up to date', async (path, generate) => {
  const page = fileURLToPath(new URL(`../../../${path}`, import.meta.url))
  // Outside CI, Vitest writes a missing snapshot and passes.
  const existed = existsSync(page)
  await expect(generate()).toMatchFileSnapshot(page)
  expect(existed, `${path} was missing`).toBe(true)
})

test.each(curriculum)('the curriculum item $topic has drills, and they exist', ({ ids }) => {
  expect(ids).not.toEqual([])
  expect(ids.filter((id) => !drills.some((drill) => drill.id === id))).toEqual([])
})

test("the manual's steps list each drill under the kind of cluster that it needs", () => {
  const rows = readFileSync(new URL('../../../docs/README.md', import.meta.url), 'utf8').match(/^\| \d\..*/gm) ?? []
  const idsIn = (column: number) => rows.flatMap((row) => row.split('|')[column]?.match(/[a-z]+/g) ?? [])
  const idsOf = (isLab: boolean) => drills.filter((drill) => (runsOnOf(drill) === 'hosts') === isLab).map(({ id }) => id)
  expect(rows).not.toEqual([])
  expect(idsOf(false)).toEqual(expect.arrayContaining(idsIn(2)))
  expect(idsOf(true)).toEqual(expect.arrayContaining(idsIn(3)))
})
