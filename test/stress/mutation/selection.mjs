// Chooses the files to mutate from the suite's options.
import { criticalFiles } from './critical-files.mjs'
import { changedFiles, projectFiles } from '../../../scripts/suites/git-files.mjs'

/** @param {string} file */
function isSource(file) {
  return /^src\/.*\.ts$/.test(file) && !/\.(test|contract|d)\.ts$|\/testdata\/|^src\/(api\/types|dashboard\/web)\//.test(file)
}

/**
 * Returns the source files that have one of the parts in their paths, and that have changed since the base commit. Without either
 * option, it returns the critical files.
 * @param {{ MUTATE?: string, BASE?: string }} options
 * @returns {string[]}
 */
export function selectFiles({ MUTATE, BASE }) {
  if (!MUTATE && !BASE) return Object.values(criticalFiles).flat()
  const sources = projectFiles().filter(isSource)
  const parts = MUTATE?.match(/[^\s,]+/g) ?? []
  const unknown = parts.find((part) => !sources.some((file) => file.includes(part)))
  if (unknown) throw new Error(`No source file has "${unknown}" in its path. Set MUTATE to files or folders in src/.`)
  const changed = BASE ? changedFiles(BASE) : sources
  return sources.filter((file) => changed.includes(file) && (!MUTATE || parts.some((part) => file.includes(part))))
}
