import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { importedNames, importFlags } from './ctr.js'
import { imageArchitecture } from './image-archive.js'

describe.each([
  { version: '1.6.20', flags: [] },
  { version: '1.7.24', flags: ['--local'] },
  { version: '2.1.9', flags: ['--local'] },
])('the recorded output of ctr $version', ({ version, flags }) => {
  const recorded = (name: string) => readFileSync(new URL(`testdata/ctr-${version}/${name}.txt`, import.meta.url), 'utf8')

  it('selects a local import of one platform with flags that this version accepts', () => {
    expect(importFlags(recorded('import-help'))).toEqual([...flags, '--platform', `linux/${imageArchitecture}`])
    expect(recorded('import-help')).toContain('--platform value')
  })

  // Recorded from a local import, on a node that already had both images. The first image has two tags.
  it('gives every name in the archive in full', () => {
    expect(importedNames(recorded('import'))).toEqual([
      'docker.io/library/app:dev',
      'docker.io/library/app:latest',
      'registry.example.com/platform/team/a-long-image-name:v1.2.3',
    ])
  })
})
