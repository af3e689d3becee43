import { symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { errorCodeOf, scratchDirectory } from '../../base/testdata/scratch.js'
import { checkNoMounts, checkOwnDirectory, mountPaths } from './foreign-files.js'
import { clusterPaths } from './paths.js'

it.each([
  [[], true],
  [['cluster.json', 'notes.txt'], true],
  [['incomplete-copy.json'], true],
  [['pki/ca.crt'], true],
  [['store/data.mdb'], true],
  [['run/lb.log'], true],
  [['nodes/cp-1/kubelet.conf'], true],
  [['.DS_Store', '.cluster.json.4711.new'], true],
  [['.DS_Store', 'notes.txt'], false],
  [['kubeconfig'], false],
  [['.env'], false],
  [['.git/HEAD'], false],
  [['.notes.new'], false],
  [['.notes.v.new'], false],
  [['.notes.1.new.txt'], false],
  [['my.notes.1.new'], false],
  [['my.DS_Store'], false],
  [['.DS_Store.txt'], false],
])("a directory with %j is a cluster's: %s", (names, isOwn) => {
  const home = scratchDirectory(Object.fromEntries(names.map((name) => [`clusters/dev/${name}`, ''])))
  expect(errorCodeOf(() => checkOwnDirectory(clusterPaths(home, 'dev')))).toBe(isOwn ? undefined : 'FileExists')
})

describe.skipIf(process.platform !== 'linux')('mounts (needs Linux)', () => {
  it.each([
    ['clusters/dev', 'clusters/dev', true],
    ['clusters/dev', 'clusters/dev/nodes/cp-1/data', true],
    ['clusters/dev', 'clusters/dev-2', false],
    ['clusters/dev', 'clusters', false],
    ['missing/dev', 'missing/dev', false],
    ['linked/dev', 'clusters/dev/data', true],
    ['linked', 'clusters/dev/data', false],
  ])('removing %s would enter a mount at %s: %s', (directory, mount, isAtRisk) => {
    const home = scratchDirectory({ 'clusters/dev/cluster.json': '' })
    symlinkSync('clusters', join(home, 'linked'))
    expect(errorCodeOf(() => checkNoMounts(join(home, directory), ['/', join(home, mount)]))).toBe(isAtRisk ? 'FileUnwritable' : undefined)
  })

  it('come from the kernel', () => {
    expect(mountPaths()).toContain('/proc')
  })
})
