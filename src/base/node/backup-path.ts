import { existsSync } from 'node:fs'

/** Returns an unused path next to a file. It is hidden and has no known extension, so that no program reads it as configuration. */
export function backupPath(path: string, exists: (path: string) => boolean = existsSync): string {
  const prefix = path.replace(/[^/\\]+$/, '.$&.before-quorate.')
  let number = 1
  while (exists(`${prefix}${number}`)) number++
  return `${prefix}${number}`
}
