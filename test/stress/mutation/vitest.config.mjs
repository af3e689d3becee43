// The Vitest settings under Stryker: the unit tests of the one folder that run.mjs names.
import { join } from 'node:path'
import { defineConfig } from 'vitest/config'
import { DurationRecorder, QuickestFirst } from './sequencer.mjs'
import { unitSettings } from './unit-tests.mjs'

export default defineConfig({
  root: join(import.meta.dirname, '../../..'),
  test: {
    include: [`${process.env.QUORATE_MUTATED_FOLDER}/*.test.ts`],
    exclude: unitSettings.exclude,
    setupFiles: ['test/support/freeze-cached-objects.ts', 'test/support/no-etcd-download.ts', 'test/stress/mutation/empty-coverage.mjs'],
    globalSetup: ['test/stress/mutation/bundle.mjs'],
    runner: 'scripts/vitest/runner.mjs',
    server: { deps: { external: [/\/\.vitest\/bundle-/] } },
    isolate: false,
    sequence: { sequencer: QuickestFirst },
    // Stryker reads the results itself, so formatting each failure would only take time.
    reporters: [new DurationRecorder()],
    cache: false,
    testTimeout: 30_000,
  },
})
