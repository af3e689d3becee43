// Each suite in scripts/suites/table.mjs that has test files is a Vitest project.
import { configDefaults, defineConfig, type TestProjectInlineConfiguration } from 'vitest/config'
import { type Suite, sharedWorkers, suites, vitestSettings } from './scripts/suites/table.mjs'
import { RecordedSequencer } from './scripts/vitest/sequencer.mjs'

/** These tests download nothing with Node.js, and additional CAs would slow down the start of every process. */
const ciSettings = { ...sharedWorkers, env: { NODE_EXTRA_CA_CERTS: '' } }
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
      setupFiles: ['test/support/freeze-cached-objects.ts', 'test/support/patient-waits.ts', 'test/support/no-etcd-download.ts'],
      expect: { poll: { timeout: 30_000 } },
      runner: 'scripts/vitest/runner.mjs',
      server: { deps: { external: [/\/\.vitest\/bundle-/] } },
    },
  }
}

/** A long suite is a project only if `make suite` names it, so that a plain `vitest` never starts hours of labs. */
const named = process.env['QUORATE_SUITE']?.split(',') ?? []

export default defineConfig({
  test: {
    projects: suites.filter((suite) => vitestSettings(suite) && (suite.inCi || named.includes(suite.name))).map(project),
    globalSetup: ['scripts/vitest/bundle-tests.mjs'],
    sequence: { sequencer: RecordedSequencer },
    // Two workers keep two cores busy, and the third runs a file that mostly waits.
    maxWorkers: 3,
    coverage: {
      include: ['src/**/*.ts'],
      exclude: ['src/**/*.contract.ts', 'src/**/testdata/**', 'src/api/types/**'],
      reporter: ['text-summary', 'html'],
    },
  },
})
