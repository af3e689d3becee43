/** Saves an administrator's file at a path that Quorate must use, because another program reads only that path. */
import { backupPath } from '../../base/node/backup-path.js'
import { warning, warningLine } from '../../base/warning.js'
import type { NodeFiles } from './node-files.js'

/** Copies a regular file and prints a warning, unless `isExpendable` accepts its text. Replacing a symbolic link leaves its target alone. */
export function backUp(files: NodeFiles, path: string, isExpendable: (text: string) => boolean = () => false): void {
  const text = regularFileText(files, path)
  if (text === undefined || isExpendable(text)) return
  const backup = backupPath(path, (each) => files.exists(each))
  files.write(backup, text)
  const message = `replacing ${path}. Its previous contents are in ${backup}.`
  console.error(warningLine(warning(message, { changesNoResult: 'the command must write this file, and nothing is lost' })))
}

/** Writes a file, after saving any different contents. */
export function writeWithBackup(files: NodeFiles, path: string, text: string, mode?: number): void {
  backUp(files, path, (found) => found.trim() === text.trim())
  files.write(path, text, mode)
}

export function regularFileText(files: NodeFiles, path: string): string | undefined {
  return files.kind(path) === 'file' ? files.read(path) : undefined
}
