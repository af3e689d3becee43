/** Checks that the handwritten reference pages list everything that the source defines. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { errorCodes } from '../compatibility/cli-names.js'
import { parsePage, root } from './pages.js'

function undocumented(page: string, names: readonly string[]): string[] {
  const { spans } = parsePage(page)
  return [...new Set(names)].filter((name) => !spans.includes(name))
}

it('docs/reference/errors.md lists every error code', () => {
  const codes = errorCodes(root)
  expect(codes).toContain('ClusterUnknown')
  expect(undocumented('docs/reference/errors.md', codes)).toEqual([])
})

it("docs/reference/environment.md lists every variable of Quorate's own", () => {
  const variables = readdirSync(join(root, 'src'), { recursive: true, encoding: 'utf8' })
    .filter((file) => /(?<!\.test)\.ts$/.test(file))
    .flatMap((file) => readFileSync(join(root, 'src', file), 'utf8').match(/\bQUORATE_[A-Z_]+/g) ?? [])
  expect(variables).toContain('QUORATE_HOME')
  // The build replaces these with constants, so they are never read from the environment.
  expect(undocumented('docs/reference/environment.md', variables).toSorted()).toEqual(['QUORATE_BUILD_ID', 'QUORATE_VERSION'])
})
