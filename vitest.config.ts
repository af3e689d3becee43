// Each suite in scripts/suites/table.mjs that has test files is a Vitest project.
import { configDefaults, defineConfig, type TestProjectInlineConfiguration } from 'vitest/config'
import { type Suite, suites, vitestSettings } from './scripts/suites/table.mjs'

const ciSettings = {
  // Test files share a process (they hold no global state), which makes the suite several times faster.
  pool: 'threads',
  isolate: false,
  // The first test that loads a component also waits for its source to compile, which is slow on a busy machine.
  testTimeout: 60_000,
  hookTimeout: 60_000,
}
/** Each file of a long suite uses two cores for minutes. */
const longSettings = { fileParallelism: false }

function project(suite: Suite): TestProjectInlineConfiguration {
  const settings = vitestSettings(suite)
  return {
    test: {
      ...(suite.inCi ? ciSettings : longSettings),
      ...settings,
      name: suite.name,
      exclude: [...configDefaults.exclude, ...(settings?.exclude ?? [])],
      setupFiles: ['test/support/freeze-cached-objects.ts'],
    },
  }
}

/** A long suite is a project only if `make suite` names it, so that a plain `vitest` never starts hours of labs. */
const named = process.env['QUORATE_SUITE']?.split(',') ?? []

export default defineConfig({
  test: {
    projects: suites.filter((suite) => vitestSettings(suite) && (suite.inCi || named.includes(suite.name))).map(project),
    maxWorkers: 2,
    coverage: {
      include: ['src/**/*.ts'],
      exclude: ['src/**/*.contract.ts', 'src/**/testdata/**', 'src/api/types/**'],
      reporter: ['text-summary', 'html'],
    },
  },
})
