import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { processStart } from '../../base/node/process-start.js'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { isWindows } from '../../base/testdata/windows.js'
import { copyBackup } from './copy.js'

const { signal } = new AbortController()

describe.skipIf(isWindows)('the copy command', () => {
  it('gets the directory in each argument, and no input to wait for', async () => {
    const directory = scratchDirectory()
    await copyBackup(['sh', '-c', 'cat; echo "$0" > "$1"', '$(BACKUP_DIR):$(BACKUP_DIR)', '$(BACKUP_DIR)/out'], directory, signal)
    expect(readFileSync(join(directory, 'out'), 'utf8')).toBe(`${directory}:${directory}\n`)
  })

  it.each([
    [['sh', '-c', 'exit 3'], 'sh exited with 3'],
    [['sh', '-c', 'kill -9 $$'], 'sh was killed'],
    [['/nonexistent'], '/nonexistent cannot run (ENOENT)'],
  ])('fails as %j', async (command, why) => {
    await expect(copyBackup(command, '/backup', signal)).rejects.toMatchObject({
      code: 'BackupFailed',
      message: expect.stringContaining(why),
    })
  })

  it('is killed when the backup is stopped, even if it ignores SIGTERM', async () => {
    const pidFile = join(scratchDirectory(), 'pid')
    const stopping = new AbortController()
    onTestFinished(() => stopping.abort())
    const command = ['sh', '-c', 'trap "" TERM; echo $$ > "$0.new"; mv "$0.new" "$0"; exec sleep 60', pidFile]
    const outcome = copyBackup(command, '/backup', stopping.signal).catch(({ code }) => code)
    await vi.waitUntil(() => existsSync(pidFile), { timeout: 10_000 })
    stopping.abort()
    await vi.waitUntil(() => processStart(Number(readFileSync(pidFile, 'utf8'))) === undefined, { timeout: 10_000 })
    expect(await outcome).toBe('BackupFailed')
  })
})
