import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { parseFlagPath, readFlagFile, readFlagPath } from './flag-files.js'
import { parseFlags } from './flags.js'

let dir: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'quorate-flag-files-'))
})
afterEach(() => rmSync(dir, { recursive: true }))

function write(content: string | Buffer): string {
  writeFileSync(join(dir, 'file'), content)
  return join(dir, 'file')
}

const failure = (code: string, message: unknown) => expect.objectContaining({ code, message, remedy: expect.stringMatching(/\.$/) })

test('reads the resolved path of a flag, and nothing for a flag that is not set', () => {
  const table = { component: 'test', definitions: [{ name: 'ca-file', type: 'string' }], implemented: new Set(['ca-file']) }
  const read = (...argv: string[]) => readFlagFile(parseFlags(table, argv), 'ca-file', (path) => join(dir, path))
  write('\uFEFFtext')
  expect(read('--ca-file=/file')).toBe('text')
  expect(read()).toBeUndefined()
})

test('an unreadable file is reported with the flag, the path and a next step', () => {
  const absent = join(dir, 'absent')
  expect(() => readFlagPath('ca-file', absent)).toThrow(failure('FileUnreadable', `--ca-file: open ${absent}: no such file or directory`))
  expect(() => readFlagPath('ca-file', dir)).toThrow(failure('FileUnreadable', `--ca-file: open ${dir}: is a directory`))
  const binary = write(Buffer.from([0x61, 0xff, 0x62]))
  expect(() => readFlagPath('ca-file', binary)).toThrow(failure('FileUnreadable', expect.stringContaining(`--ca-file: ${binary}`)))
})

test("read errors and parse errors both have the caller's code", () => {
  const parse = () => {
    throw new Error('line 1: bad')
  }
  expect(() => parseFlagPath('config', write('x'), parse, 'BadConfig')).toThrow(failure('BadConfig', '--config: line 1: bad'))
  expect(() => parseFlagPath('config', join(dir, 'absent'), parse, 'BadConfig')).toThrow(
    failure('BadConfig', expect.stringMatching(/^--config: open /)),
  )
})
