// Finds the tests that must catch a file's mutants: the unit tests in its folder, or else in the nearest folder above that has any.
import { readdirSync } from 'node:fs'
import { join, matchesGlob, posix } from 'node:path'
import { suites, vitestSettings } from '../../../scripts/suites/table.mjs'

const root = join(import.meta.dirname, '../../..')

export const unitSettings = vitestSettings(suites.find(({ name }) => name === 'unit'))

/** @param {string} file */
function isUnitTest(file) {
  return file.endsWith('.test.ts') && !unitSettings.exclude.some((pattern) => matchesGlob(file, pattern))
}

/**
 * @param {string} path A file or folder in src/.
 * @returns {string | undefined}
 */
export function testFolderOf(path) {
  const folder = posix.dirname(path)
  if (folder === '.') return undefined
  return readdirSync(join(root, folder)).some((name) => isUnitTest(`${folder}/${name}`)) ? folder : testFolderOf(folder)
}
