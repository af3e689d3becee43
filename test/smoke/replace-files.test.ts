import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { replaceFiles } from '../../scripts/replace-files.mjs'

function directoryWith(files: Record<string, string>): string {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-replace-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true })
    writeFileSync(join(directory, path), text)
  }
  return directory
}

test('a build replaces the files of the previous one, and removes those that it lacks', () => {
  const target = directoryWith({ 'index.js': 'old', 'sdk/old.js': 'old', 'types/old.d.ts': 'old' })
  replaceFiles(directoryWith({ 'index.js': 'new', 'sdk/new.js': 'new' }), target)
  expect(readdirSync(target, { recursive: true }).sort()).toEqual(['index.js', 'sdk', join('sdk', 'new.js')])
  expect(readFileSync(join(target, 'index.js'), 'utf8')).toBe('new')
})

test('a build keeps the directories, which a running node may have mounted', () => {
  const target = directoryWith({ 'sdk/chunk.js': 'old' })
  const inodes = () => [target, join(target, 'sdk')].map((path) => statSync(path).ino)
  const before = inodes()
  replaceFiles(directoryWith({ 'sdk/chunk.js': 'new' }), target)
  expect(inodes()).toEqual(before)
})
