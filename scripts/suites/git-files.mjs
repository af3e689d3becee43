// Lists the project's files with git, including those that are not committed yet.
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'

const root = join(import.meta.dirname, '../..')
const newFiles = ['ls-files', '-z', '--others', '--exclude-standard']

/** @type {(args: string[], problem: (reason: string) => string) => string[]} */
function listFiles(args, problem) {
  const { status, stdout, stderr, error } = spawnSync('git', args, { cwd: root, encoding: 'utf8' })
  if (status !== 0) throw new Error(problem(error?.message ?? stderr.trim()))
  return stdout.split('\0').filter(Boolean)
}

/** @returns {string[]} */
export function projectFiles() {
  const files = listFiles([...newFiles, '--cached'], (reason) => `Cannot list the files of the project: ${reason}. Use a git clone.`)
  return files.filter((file) => existsSync(join(root, file)))
}

/**
 * Returns the files that were added, changed or deleted since the branch left `base`.
 * @param {string} base
 * @returns {string[]}
 */
export function changedFiles(base) {
  const changed = ['diff', '-z', '--name-only', '--no-renames', '--merge-base', '--end-of-options', base, '--']
  return [changed, newFiles].flatMap((args) =>
    listFiles(args, (reason) => `Cannot compare with "${base}": ${reason}. Set BASE to a branch or commit.`),
  )
}
