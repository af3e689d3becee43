// Updates a directory that running programs use.
import { mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'

/**
 * Moves the contents of `source` into `target`, and then removes the other contents of `target`. A file that both have never disappears,
 * and is never seen half written. Both directories must be on one file system.
 * @param {string} source
 * @param {string} target
 * @returns {void}
 */
export function replaceFiles(source, target) {
  mkdirSync(target, { recursive: true })
  const entries = readdirSync(source, { withFileTypes: true })
  // The entry points at the top load the files in subdirectories, so those come first.
  for (const entry of entries) if (entry.isDirectory()) replaceFiles(join(source, entry.name), join(target, entry.name))
  for (const entry of entries) if (!entry.isDirectory()) renameSync(join(source, entry.name), join(target, entry.name))
  const current = new Set(entries.map(({ name }) => name))
  for (const name of readdirSync(target)) if (!current.has(name)) rmSync(join(target, name), { recursive: true, force: true })
}
