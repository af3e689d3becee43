import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { errorCodeOf, scratchDirectory } from '../../base/testdata/scratch.js'
import { discardDirectory, removeDiscarded } from './discard.js'
import { clusterPaths } from './paths.js'

const names = ['.deleted.dev', '.deleted.old', '.notes', 'dev', 'other.deleted.']

function start(mount) {
  const home = scratchDirectory(Object.fromEntries(names.map((name) => [`clusters/${name}/data/file`, ''])))
  const removed = () => names.filter((name) => !readdirSync(join(home, 'clusters')).includes(name))
  return { home, removed, mounts: [join(home, 'clusters', mount, 'data')] }
}

describe.skipIf(process.platform !== 'linux')('with a mount (needs Linux)', () => {
  it.each([
    ['.deleted.old', ['.deleted.dev', 'dev'], undefined],
    ['dev', [], 'FileUnwritable'],
    ['.deleted.dev', [], 'FileUnwritable'],
  ])('in %s, discarding the cluster dev removes %j', (mount, expected, code) => {
    const { home, removed, mounts } = start(mount)
    expect(errorCodeOf(() => discardDirectory(clusterPaths(home, 'dev'), mounts))).toBe(code)
    expect(removed()).toEqual(expected)
  })

  it.each([
    ['dev', ['.deleted.dev', '.deleted.old']],
    ['.deleted.dev', ['.deleted.old']],
  ])('in %s, the leftovers %j are removed', (mount, expected) => {
    const { home, removed, mounts } = start(mount)
    removeDiscarded(home, mounts)
    expect(removed()).toEqual(expected)
  })
})
