// `make test` runs the projects "unit" and "smoke", which need nothing but Node.js. `make test-system` runs the project "system".
import { configDefaults, defineConfig } from 'vitest/config'

/** These tests in src/ start etcd, create network namespaces, or replay recorded cases for minutes. */
const systemTestsInSource = [
  'src/adm/etcd/{etcd-operations,restore}.test.ts',
  'src/components/kube-scheduler/main.test.ts',
  'src/network/ruleset/render.test.ts',
  'src/proxy/nftables/{history,packets}.test.ts',
  'src/proxy/proxier.test.ts',
  'src/storage/etcd/{etcd,faults}.test.ts',
]
const smokeTests = 'test/smoke/*.test.ts'
/** These suites have their own make targets. */
const longSuites = [
  'test/{lab/{clusters,flannel,faults,interrupted},platforms/arm,upstream/distribution}/**',
  'test/upstream/differential/{crd-versions/*,kubebuilder.test.ts}',
  'test/platforms/install/npm-versions.test.ts',
]

function project(name: string, include: string[], exclude: string[] = [], globalSetup: string[] = []) {
  return { extends: true as const, test: { name, include, exclude: [...configDefaults.exclude, ...exclude], globalSetup } }
}

export default defineConfig({
  test: {
    projects: [
      project('unit', ['src/**/*.test.ts'], systemTestsInSource),
      project('smoke', [smokeTests]),
      project('system', ['test/**/*.test.ts', ...systemTestsInSource], [smokeTests, ...longSuites], ['test/support/hosts/cpu-share.ts']),
    ],
    // Test files share a process (they hold no global state), which makes the suite several times faster.
    pool: 'threads',
    isolate: false,
    maxWorkers: 2,
    // The first test that loads a component also waits for its source to compile, which is slow on a busy machine.
    testTimeout: 60_000,
    hookTimeout: 60_000,
    coverage: {
      include: ['src/**/*.ts'],
      exclude: ['src/**/*.contract.ts', 'src/**/testdata/**', 'src/api/types/**'],
      reporter: ['text-summary', 'html'],
    },
  },
})
