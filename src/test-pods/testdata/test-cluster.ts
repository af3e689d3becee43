/** A cluster in this process, with a clock that runs only while a test waits for a result. */
import { setMaxListeners } from 'node:events'
import { onTestFinished } from 'vitest'
import { seededRandom } from '../../base/random.js'
import { VirtualClock } from '../../base/virtual-clock.js'
import { resources } from '../../client/resources.js'
import { type Cluster, type ClusterOptions, startCluster } from '../../sdk/cluster.js'
import { scratchLabel, type TestAccess } from '../scratch.js'

export interface TestCluster extends Cluster {
  readonly clock: VirtualClock
  readonly access: TestAccess
  /** Advances the clock until the work has settled. */
  finish<T>(work: Promise<T>): Promise<T>
  /** Returns the names of the test namespaces that exist. */
  leftovers(): Promise<readonly (string | undefined)[]>
}

export async function startTestCluster(options: ClusterOptions = {}): Promise<TestCluster> {
  const clock = new VirtualClock()
  const cluster = await startCluster({ nodes: 2, ...options, clock })
  onTestFinished(() => cluster.stop())
  await clock.advance(6_000)
  const { client } = cluster
  const exec = () => Promise.reject(new Error('simulated containers run no commands'))
  const { signal } = new AbortController()
  // Every attempt between two test pods waits on this signal. The command lifts the limit too.
  setMaxListeners(0, signal)
  return {
    ...cluster,
    clock,
    access: { client, clock, exec, random: seededRandom(1), signal },
    async finish(work) {
      const settled = Promise.allSettled([work]).then(() => true)
      while (!(await Promise.race([settled, clock.advance(250).then(() => false)])));
      return work
    },
    async leftovers() {
      const { items } = await client.resource(resources.namespaces).list({ labelSelector: scratchLabel })
      return items.map(({ metadata }) => metadata.name)
    },
  }
}
