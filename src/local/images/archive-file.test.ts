import { execFileSync } from 'node:child_process'
import { closeSync, openSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { gzipSync } from 'node:zlib'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { withArchiveFile } from './archive-file.js'

describe.skipIf(process.platform === 'win32')('an archive (skipped without pipes and modes)', () => {
  let source: string
  let directory: string
  beforeEach(() => {
    source = join(scratchDirectory(), 'images.tar')
    directory = scratchDirectory()
  })

  async function expectPrivateCopyOf(path: string): Promise<void> {
    const describeFile = async (file: string) => [file.startsWith(directory), readFileSync(file, 'utf8'), statSync(file).mode & 0o777]
    expect(await withArchiveFile(path, directory, describeFile)).toEqual([true, 'layers', 0o600])
    expect(readdirSync(directory)).toEqual([])
  }

  it('is used in place if it is a plain file, and stays', async () => {
    writeFileSync(source, 'layers')
    expect(await withArchiveFile(source, directory, async (path) => path)).toBe(source)
    expect(readFileSync(source, 'utf8')).toBe('layers')
  })

  it('is copied from standard input, and decompressed', async () => {
    const stdin = vi.spyOn(process, 'stdin', 'get').mockReturnValue(Readable.from([gzipSync('layers')]))
    onTestFinished(() => stdin.mockRestore())
    await expectPrivateCopyOf('-')
  })

  it('is copied from a named pipe', async () => {
    execFileSync('mkfifo', [source])
    await Promise.all([writeFile(source, 'layers'), expectPrivateCopyOf(source)])
  })

  it('is copied from a descriptor, even that of a plain file', async () => {
    writeFileSync(source, 'layers')
    const descriptor = openSync(source, 'r')
    onTestFinished(() => closeSync(descriptor))
    await expectPrivateCopyOf(`/dev/fd/${descriptor}`)
  })
})
