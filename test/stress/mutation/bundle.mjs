// Vitest's global setup under Stryker. It runs once for all mutants, so the bundle must have every test file that one of them could select.
import { bundleTests } from '../../../scripts/vitest/bundle-tests.mjs'

/** @param {import('vitest/node').TestProject} project */
export async function setup(project) {
  const { testFiles } = await project.globTestFiles()
  // The hooks in Stryker's own setup file must be registered again for each test file, and a bundled module runs only once.
  const setupFiles = project.config.setupFiles.filter((file) => !file.includes('stryker-setup'))
  return bundleTests(project, [...setupFiles, ...testFiles], false)
}
