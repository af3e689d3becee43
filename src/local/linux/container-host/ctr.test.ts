import { readFileSync } from 'node:fs'
import { describe, expect, it, vi } from 'vitest'
import { importWith } from './ctr.js'

describe.each([
  { version: '1.6.20', local: [] },
  { version: '1.7.24', local: ['--local'] },
  { version: '2.1.9', local: ['--local'] },
])('the recorded output of ctr $version', ({ version, local }) => {
  const recorded = (name: string) => readFileSync(new URL(`testdata/ctr-${version}/${name}.txt`, import.meta.url), 'utf8')
  const ctr = async (flags: readonly string[]) => {
    const unknown = flags.find((flag) => flag.startsWith('--') && !recorded('import-help').split(/\s+/).includes(flag))
    if (unknown) throw new Error(`ctr: flag provided but not defined: ${unknown.slice(1)}`)
    return recorded('import')
  }

  it('selects a local import of one platform with flags that this version accepts', async () => {
    const run = vi.fn(ctr)
    await importWith(run, 'amd64')
    expect(run).toHaveBeenLastCalledWith([...local, '--platform', 'linux/amd64'])
    expect(recorded('import-help')).toContain('--platform value')
  })

  // Recorded from a local import, on a node that already had both images. The first image has two tags.
  it('gives every name in the archive in full', async () => {
    expect(await importWith(ctr, 'amd64')).toEqual([
      'docker.io/library/app:dev',
      'docker.io/library/app:latest',
      'registry.example.com/platform/team/a-long-image-name:v1.2.3',
    ])
  })
})

it('imports one platform locally, and does not repeat an import that has failed', async () => {
  const ctr = vi.fn().mockRejectedValue(new Error('ctr: unexpected EOF'))
  await expect(importWith(ctr, 'arm64')).rejects.toThrow('unexpected EOF')
  expect(ctr.mock.calls).toEqual([[['--local', '--platform', 'linux/arm64']]])
})
