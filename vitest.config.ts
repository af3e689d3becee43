import { configDefaults, defineConfig } from 'vitest/config'

export default defineConfig({
  test: {
    include: ['src/**/*.test.ts', 'test/**/*.test.ts'],
    exclude: [
      ...configDefaults.exclude,
      'test/lab/**',
      'test/flannel/**',
      'test/faults/**',
      'test/differential/**',
      'test/install/npm-versions.test.ts',
    ],
    // Test files share a process (they hold no global state), which makes the suite several times faster.
    pool: 'threads',
    isolate: false,
    maxWorkers: 2,
    testTimeout: 20_000,
    hookTimeout: 60_000,
  },
})
