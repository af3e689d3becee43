// The fast tier of tests, for `make test-unit`: everything in src/ that needs nothing but Node.
import { defineConfig } from 'vitest/config'
import all from './vitest.config.js'

/** These files start etcd or create network namespaces. `make test` runs them. */
const needSystem = [
  'src/adm/etcd/{etcd-operations,restore}.test.ts',
  'src/network/ruleset/render.test.ts',
  'src/proxy/nftables/{history,packets}.test.ts',
  'src/proxy/proxier.test.ts',
  'src/storage/etcd/{etcd,faults}.test.ts',
]

export default defineConfig({
  test: {
    ...all.test,
    include: ['src/**/*.test.ts'],
    exclude: needSystem,
    // Replaying recorded reference data takes minutes.
    env: { QUORATE_REFERENCE: '' },
    coverage: {
      include: ['src/**/*.ts'],
      exclude: ['src/**/*.contract.ts', 'src/**/testdata/**', 'src/api/types/**'],
      reporter: ['text-summary', 'html'],
    },
  },
})
