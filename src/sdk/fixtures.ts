/** Gives each test a cluster of its own, and prints the cluster's report if the test fails. No test runner is imported. */
import type { Clock } from '../base/clock.js'
import { checkShape } from './check-shape.js'
import { type Cluster, type ClusterOptions, startCluster } from './cluster.js'
import { VirtualClock } from '../base/virtual-clock.js'
import { optionShapes } from './options.js'

/** These options configure the cluster of each test. */
export interface FixtureOptions extends Omit<ClusterOptions, 'clock'> {
  /** Sets the source of time. Pass `'virtual'` to give each test a new `VirtualClock`. */
  readonly clock?: Clock | 'virtual'
  /** Prepares the cluster before the test, for example by starting an operator. It can return a function that runs after the test. */
  setup?(cluster: Cluster): unknown
}

/**
 * Returns a test function for node:test, Jest, Vitest or any other runner.
 *
 * @example
 * test('the node registers', withCluster((cluster) => cluster.waitFor('node/node-1')))
 */
export function withCluster(test: (cluster: Cluster) => unknown): () => Promise<void>
export function withCluster(options: FixtureOptions, test: (cluster: Cluster) => unknown): () => Promise<void>
export function withCluster(
  ...args: [(cluster: Cluster) => unknown] | [FixtureOptions, (cluster: Cluster) => unknown]
): () => Promise<void> {
  const [options, test] = args.length === 1 ? [{}, args[0]] : args
  return () =>
    runTest('withCluster', options, async (cluster) => {
      await test(cluster)
      return true
    })
}

/** The part of Vitest's test context that the fixture reads. */
interface VitestContext {
  readonly task: { readonly result?: { readonly state: string } }
}

/**
 * Returns a fixture for Vitest's `test.extend`. Unlike `withCluster`, it also reports a test that Vitest ends with a timeout.
 *
 * @example
 * const it = test.extend<{ cluster: Cluster }>({ cluster: clusterFixture({ nodes: 2 }) })
 * it('registers the nodes', ({ cluster }) => cluster.waitFor('node/node-2'))
 */
export function clusterFixture(
  options: FixtureOptions = {},
): (context: VitestContext, use: (cluster: Cluster) => Promise<void>) => Promise<void> {
  // Vitest reads this function's source, and requires its first parameter to be destructured.
  return ({ task }, use) =>
    runTest('clusterFixture', options, async (cluster) => {
      await use(cluster)
      return task.result?.state !== 'fail'
    })
}

/** `test` returns whether the test has passed, or throws. */
async function runTest(what: string, given: FixtureOptions, test: (cluster: Cluster) => Promise<boolean>): Promise<void> {
  checkShape(what, { ...optionShapes, setup: 'any' }, given)
  const { setup, clock, ...options } = given
  const cluster = await startCluster({ ...options, clock: clock === 'virtual' ? new VirtualClock() : clock })
  let hasPassed = false
  let tearDown: unknown
  try {
    tearDown = await setup?.(cluster)
    hasPassed = await test(cluster)
  } finally {
    if (!hasPassed) console.error(await cluster.report())
    await finish(cluster, tearDown, hasPassed)
  }
}

async function finish(cluster: Cluster, tearDown: unknown, hasPassed: boolean): Promise<void> {
  try {
    if (typeof tearDown === 'function') await tearDown()
  } finally {
    // A rule that never fired or a missing permission must not hide the error of the test itself.
    await cluster.stop().catch((error: unknown) => (hasPassed ? Promise.reject(error) : undefined))
  }
}
