import { defineConfig } from 'vitest/config'

// A lab of five hosts uses both cores for minutes, so these tests run alone and not in `make test`.
export default defineConfig({
  test: {
    include: ['test/lab/*.test.ts', 'test/flannel/*.test.ts', 'test/faults/*.test.ts'],
    reporters: ['verbose'],
    fileParallelism: false,
  },
})
