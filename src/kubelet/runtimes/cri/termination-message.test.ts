import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { defaultMessagePath } from './names.js'
import { terminationMessage } from './termination-message.js'

test.runIf(process.platform === 'linux')('only a regular file supplies a termination message', () => {
  const volume = mkdtempSync(join(tmpdir(), 'message-'))
  onTestFinished(() => rmSync(volume, { recursive: true }))
  writeFileSync(join(volume, 'file'), 'done')
  execFileSync('mkfifo', [join(volume, 'fifo')])
  const read = (path: string) =>
    terminationMessage({ id: 'c', mounts: [{ containerPath: defaultMessagePath, hostPath: join(volume, path) }] }, '')
  expect(['file', '.', 'fifo'].map(read)).toEqual(['done', undefined, undefined])
})
