// Chooses the files to mutate from the suite's options.
import { isCritical, isSource } from './critical-files.mjs'
import { changedFiles, projectFiles } from '../../../scripts/suites/git-files.mjs'

/**
 * Returns the source files that have one of the parts in their paths, and that have changed since the base commit. Without either
 * option, it returns the critical files.
 * @param {{ MUTATE?: string, BASE?: string }} options
 * @returns {string[]}
 */
export function selectFiles({ MUTATE, BASE }) {
  const sources = projectFiles().filter(isSource)
  if (!MUTATE && !BASE) return sources.filter(isCritical)
  const parts = MUTATE?.match(/[^\s,]+/g) ?? []
  const unknown = parts.find((part) => !sources.some((file) => file.includes(part)))
  if (unknown) throw new Error(`No source file has "${unknown}" in its path. Set MUTATE to files or folders in src/.`)
  const changed = BASE ? changedFiles(BASE) : sources
  return sources.filter((file) => changed.includes(file) && (!MUTATE || parts.some((part) => file.includes(part))))
}
