import { afterEach, expect, it, vi } from 'vitest'
import { scratchDirectory } from '../../base/testdata/scratch.js'
import { backUp, regularFileText, writeWithBackup } from './backup.js'
import { nodeFiles } from './node-files.js'

afterEach(() => void vi.restoreAllMocks())

function start(contents) {
  const warn = vi.spyOn(console, 'error').mockReturnValue()
  const files = nodeFiles(scratchDirectory(contents))
  return { files, warn, read: () => Object.fromEntries(files.list('/').map((name) => [name, files.read(name)])) }
}

it.each([
  [{}, {}],
  [{ a: ' new' }, {}],
  [{ a: 'mine' }, { '.a.before-quorate.1': 'mine' }],
  [
    { a: 'mine', '.a.before-quorate.1': 'older' },
    { '.a.before-quorate.1': 'older', '.a.before-quorate.2': 'mine' },
  ],
])('writing over %j keeps %j', (contents, backups) => {
  const { files, warn, read } = start(contents)
  writeWithBackup(files, '/a', 'new\n')
  expect(read()).toEqual({ a: 'new\n', ...backups })
  expect(warn).toHaveBeenCalledTimes(Math.min(1, Object.keys(backups).length))
})

it('takes no file for expendable by default', () => {
  const { files, read } = start({ a: '' })
  backUp(files, '/a')
  expect(read()).toEqual({ a: '', '.a.before-quorate.1': '' })
})

it('reads no directory', () => {
  expect(regularFileText(start({ 'a/b': '' }).files, '/a')).toBeUndefined()
})
