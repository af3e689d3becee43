import { spawnSync } from 'node:child_process'
import { mkdtemp, open, readFile, rm, truncate, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { formatIfBlank, growFileSystem } from './file-systems.js'

const hasTools = ['blkid', 'mkfs.ext4', 'resize2fs'].every((tool) => !spawnSync(tool, ['-V']).error)

// The tools treat a regular file like a device.
describe.runIf(hasTools)('the device of a local volume', () => {
  let directory = ''
  let device = ''
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'device-'))
    device = join(directory, 'disk')
    await writeFile(device, Buffer.alloc(2 ** 22))
  })
  afterEach(() => rm(directory, { recursive: true }))
  const probe = (tag: string) => spawnSync('blkid', ['-p', '-o', 'value', '-s', tag, device], { encoding: 'utf8' }).stdout.trim()

  it('is formatted once, and its file system grows with it', async () => {
    const blocks = async () => (await readFile(device)).readUInt32LE(1028)
    await formatIfBlank(device, 'ext4', false)
    const [id, before] = [probe('UUID'), await blocks()]
    expect(probe('TYPE')).toBe('ext4')
    await formatIfBlank(device, 'ext3', false)
    expect(probe('UUID')).toBe(id)
    await truncate(device, 2 ** 23)
    await growFileSystem(device, directory)
    expect(await blocks()).toBe(2 * before)
  })

  it('is not formatted if it has a partition table', async () => {
    const file = await open(device, 'r+')
    await file.write(Buffer.from([0x55, 0xaa]), 0, 2, 510)
    await file.close()
    await formatIfBlank(device, 'ext4', false)
    expect([probe('PTTYPE'), probe('TYPE')]).toEqual(['dos', ''])
  })

  it('is not formatted for a read-only mount, with a path as its type, or if it cannot be read', async () => {
    await expect(formatIfBlank(device, 'ext4', true)).rejects.toThrow('has no file system')
    await expect(formatIfBlank(device, 'x/../y', false)).rejects.toThrow('is not a file system type')
    await expect(formatIfBlank(join(directory, 'missing'), 'ext4', false)).rejects.toThrow('ENOENT')
    expect(probe('TYPE')).toBe('')
  })
})
