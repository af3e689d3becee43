/** One round of `make suite NAME=soak` on each store. The seeds select ConfigMaps for one and a custom resource for the other. */
import { describe, it } from 'vitest'
import { etcdMissing } from '../../../src/storage/etcd/testdata/etcd-process.js'
import { command } from '../../support/cluster.js'
import { goMissing } from './linearizability.js'
import { runAndCheck } from './run.js'

describe.concurrent('three API servers under kills, pauses and partitions', () => {
  for (const { store, seed, missing } of [
    { store: 'embedded', seed: 2, missing: goMissing },
    { store: 'etcd', seed: 1, missing: goMissing ?? etcdMissing },
  ] as const) {
    it.skipIf(missing)(
      `are linearizable and skip no event on the ${store} store${missing ? ` (${missing})` : ''}`,
      async ({ expect }) => {
        const { violations, dir } = await runAndCheck({ store, command, seed, durationMs: 0 })
        expect(violations, `the history and the logs are in ${dir}`).toEqual([])
      },
      15 * 60_000,
    )
  }
})
