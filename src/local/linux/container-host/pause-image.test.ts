import { spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { hasPauseImage, pauseImage } from './pause-image.js'

test.skipIf(process.platform !== 'linux' || !hasPauseImage)('the pause program exits on a termination signal', async () => {
  const archive = Buffer.from(pauseImage())
  const dir = mkdtempSync(join(tmpdir(), 'pause-'))
  const file = join(dir, 'pause')
  writeFileSync(file, archive.subarray(archive.indexOf('\x7fELF')), { mode: 0o755 })
  const child = spawn(file)
  const exited = new Promise((resolve) => child.once('exit', (code, signal) => resolve({ code, signal })))
  const waits = () => /^State:\s*S/m.test(readFileSync(`/proc/${child.pid}/status`, 'utf8'))
  while (!waits()) await new Promise((resolve) => setImmediate(resolve))
  child.kill('SIGTERM')
  expect(await exited).toEqual({ code: 0, signal: null })
  rmSync(dir, { recursive: true })
})
