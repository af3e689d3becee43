import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { tryLockFile } from './lock-file.js'

let dir: string
let file: string
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'quorate-lock-'))
  file = join(dir, 'lock')
  writeFileSync(file, 'dead')
})
afterEach(() => rmSync(dir, { recursive: true }))

const hasDied = (holder: string): boolean => holder === 'dead'

it('goes to only one of two processes that find its holder dead', () => {
  expect(tryLockFile(file, 'slow', (holder) => tryLockFile(file, 'fast', hasDied) && hasDied(holder))).toBe(false)
  expect(readFileSync(file, 'utf8')).toBe('fast')
})

it('is free after a process died while it took the lock over', () => {
  writeFileSync(`${file}.takeover`, 'dead')
  expect(tryLockFile(file, 'next', hasDied)).toBe(true)
  expect(readdirSync(dir)).toEqual(['lock'])
})
