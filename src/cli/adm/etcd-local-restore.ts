/** `quorate etcd snapshot restore` with `-c NAME` or `--data-dir DIR`. */
import type { RestoreOptions } from '../../adm/etcd/restore.js'
import { realClock } from '../../base/real-clock.js'
import { openCluster } from '../../local/clusters.js'
import { restoreDirectory, verifySnapshot } from '../../storage/embedded/restore.js'
import { assertSnapshotOf, readSnapshot } from '../../storage/etcd/snapshot/snapshot-file.js'
import { announceCluster } from '../local/announce-cluster.js'
import { localContext } from '../local/context.js'
import { terminalProgress } from '../local/progress.js'

/** Verifies the snapshot, then stops, restores and starts the cluster. */
export async function restoreLocalCluster(name: string, options: RestoreOptions): Promise<void> {
  const context = localContext()
  announceCluster(context, { cluster: name })
  const { store } = openCluster(context, name)
  const progress = terminalProgress(context.clock, process.stdout)
  await store.restore(options, progress).finally(progress.end)
  console.log(`\nThe cluster ${name} is restored and running.`)
}

/** Restores the data directory of a standalone embedded store. */
export async function restoreDataDirectory(dir: string, { file, checkDigest }: RestoreOptions): Promise<void> {
  assertSnapshotOf('embedded', readSnapshot(file, { checkDigest }), file)
  const snapshot = verifySnapshot(file, { checkDigest })
  const { revision, replaced } = await restoreDirectory(dir, snapshot, realClock().now())
  console.log(`Restored revision ${snapshot.revision} to ${dir}; the store continues from revision ${revision}.`)
  if (replaced) console.log(`The replaced data is in ${replaced}.`)
  console.log('Restart the API servers that use this store.')
}
