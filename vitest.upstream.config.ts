import { defineConfig } from 'vitest/config'

// These tests need kube-apiserver, whose first build takes many minutes, so they are not in `make test`.
export default defineConfig({
  test: {
    include: ['test/upstream/differential/crd-versions/*.test.ts', 'test/upstream/differential/kubebuilder.test.ts'],
    fileParallelism: false,
    testTimeout: 120_000,
    hookTimeout: 300_000,
  },
})
