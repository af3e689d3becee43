import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { VirtualClock } from '../../../base/virtual-clock.js'
import { LogFile } from './log-file.js'
import { readLog } from './log-reader.js'

const clock = new VirtualClock()
let dir: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'quorate-pod-log-'))
})
afterEach(() => rmSync(dir, { recursive: true, force: true }))

async function textOf({ path }: LogFile) {
  let text = ''
  for await (const chunk of readLog(path, {}, undefined)) text += Buffer.from(chunk).toString()
  return text
}

it('drops lines while the file cannot be written, then reports their number', async () => {
  writeFileSync(join(dir, 'pod'), 'not a directory')
  const log = new LogFile({ path: join(dir, 'pod/0.log'), clock })
  expect(log.write('stdout', 'one\ntwo\n')).toBe(false)
  rmSync(join(dir, 'pod'))
  log.write('stdout', 'three\n')
  log.close()
  expect(await textOf(log)).toBe('Dropped 2 log lines because the log could not be written\nthree\n')
})

it('continues in a new file when the old one was deleted before its rotation', async () => {
  const log = new LogFile({ path: join(dir, '0.log'), clock, sizeMax: 10 })
  log.write('stdout', 'one\n')
  rmSync(log.path)
  log.write('stdout', 'two\n')
  log.close()
  expect(await textOf(log)).toBe('two\n')
})

it('does not hold an endless line in memory', async () => {
  const log = new LogFile({ path: join(dir, '0.log'), clock })
  const part = 'x'.repeat(20_000)
  log.write('stdout', part)
  expect(readFileSync(log.path, 'utf8')).toContain(` stdout P ${part}\n`)
  log.write('stdout', 'end\n')
  log.close()
  expect(await textOf(log)).toBe(`${part}end\n`)
})
