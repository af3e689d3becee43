import { defineConfig } from 'vitest/config'

// These tests use both cores for minutes, so they run alone and not in `make test-system`.
export default defineConfig({
  test: {
    include: [
      'test/{lab/{clusters,flannel,faults,interrupted},platforms/arm,upstream/distribution}/*.test.ts',
      'test/platforms/install/npm-versions.test.ts',
    ],
    reporters: ['verbose'],
    fileParallelism: false,
  },
})
