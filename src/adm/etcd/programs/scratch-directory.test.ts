import fs, { existsSync, readdirSync, statSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { scratchDirectory } from '../../../base/testdata/scratch.js'
import { withScratchDirectory } from './scratch-directory.js'

afterEach(() => vi.unstubAllEnvs())

describe.skipIf(process.platform !== 'linux')('a scratch directory', () => {
  it('is private, and is on a disk by default', async () => {
    vi.stubEnv('TMPDIR', '')
    const [dir, mode] = await withScratchDirectory(0, async (path) => [path, statSync(path).mode & 0o777] as const)
    expect([dirname(dir), mode, existsSync(dir)]).toEqual(['/var/tmp', 0o700, false])
  })

  it("is in the system's temporary directory if /var/tmp is read-only", async () => {
    vi.stubEnv('TMPDIR', '')
    const access = vi.spyOn(fs, 'accessSync').mockImplementation(() => {
      throw new Error('EROFS')
    })
    syncBuiltinESMExports()
    onTestFinished(() => {
      access.mockRestore()
      syncBuiltinESMExports()
    })
    expect(await withScratchDirectory(0, async (path) => dirname(path))).toBe(tmpdir())
  })

  it('is removed if the process exits first', async () => {
    const before = process.listeners('exit')
    await withScratchDirectory(2 ** 20, async (dir) => {
      for (const listener of process.listeners('exit')) if (!before.includes(listener)) listener(130)
      expect(existsSync(dir)).toBe(false)
    })
    expect(process.listeners('exit')).toEqual(before)
  })

  it.each([
    ['', 2 ** 60, /it has \d+ MiB free, and needs 1099511627776 MiB/],
    ['missing', 0, /ENOENT/],
  ])('is not created in "%s" for %i bytes', async (name, bytes, message) => {
    const parent = scratchDirectory()
    vi.stubEnv('TMPDIR', join(parent, name))
    const error = { code: 'FileUnwritable', message: expect.stringMatching(message) }
    await expect(withScratchDirectory(bytes, async () => 'used')).rejects.toMatchObject(error)
    expect(readdirSync(parent)).toEqual([])
  })
})
