import { existsSync, readdirSync } from 'node:fs'

/** Returns the names in a directory, or none if the directory does not exist. */
export function entriesOf(dir: string): string[] {
  return existsSync(dir) ? readdirSync(dir) : []
}
