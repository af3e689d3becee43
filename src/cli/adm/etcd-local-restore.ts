/** `quorate etcd snapshot restore` with `-c NAME` or `--data-dir DIR`. */
import { clusterStateOf, type MemberAnswer } from '../../adm/etcd/cluster-state.js'
import type { RestoreOptions } from '../../adm/etcd/restore.js'
import { surveyMembers } from '../../adm/etcd/survey.js'
import { QuorateError } from '../../base/errors.js'
import { realClock } from '../../base/real-clock.js'
import { openCluster } from '../../local/context.js'
import { storeProcess } from '../../local/providers/processes/process-specs.js'
import { restoreStore } from '../../local/providers/processes/store/restore.js'
import { up } from '../../local/providers/processes/up.js'
import { restoreDirectory, verifySnapshot } from '../../storage/embedded/restore.js'
import { assertSnapshotOf, readSnapshot } from '../../storage/etcd/snapshot/snapshot-file.js'
import { localContext } from '../local/context.js'
import { terminalProgress } from '../local/progress.js'
import { surveyOf } from './etcd-options.js'

const readyWaitMs = 120_000

/** Verifies the snapshot, then stops, restores and starts the cluster. */
export async function restoreLocalCluster(name: string, { file, force, checkDigest }: RestoreOptions): Promise<void> {
  const context = localContext()
  const cluster = openCluster(context, name)
  const isEmbedded = cluster.state.store === 'embedded'
  const info = readSnapshot(file, { checkDigest })
  assertSnapshotOf(isEmbedded ? 'embedded' : 'etcd', info, file)
  const answers = isEmbedded ? [] : await surveyMembers(surveyOf({ cluster: name })).catch((): MemberAnswer[] => [])
  const isServing = isEmbedded ? cluster.processes.running(storeProcess) : answers.length > 0 && clusterStateOf(answers).quorum.margin >= 0
  if (isServing && !force)
    throw new QuorateError(
      'ClusterAlive',
      `the cluster ${name} is running, and its writes after revision ${info.revision} would be undone`,
      {
        remedy: `Pass --force, or run \`quorate down ${name}\` first.`,
      },
    )
  const progress = terminalProgress(context.clock, process.stdout)
  try {
    progress.working('Stopping the cluster and restoring its store')
    const lastRevision = Math.max(info.revision, ...answers.map(({ status }) => status?.revision ?? 0))
    const { revision, replaced } = await restoreStore(context, cluster, { file, checkDigest, lastRevision })
    progress.done(`Restored revision ${info.revision}; the store continues from revision ${revision}`)
    for (const path of replaced) progress.done(`The replaced data is in ${path}`)
    await up(context, {
      name,
      controlPlanes: undefined,
      workers: undefined,
      store: undefined,
      runtime: undefined,
      apiPort: undefined,
      kubeconfig: cluster.state.mergedInto[0],
      waitMs: readyWaitMs,
      progress,
      signal: new AbortController().signal,
    })
  } finally {
    progress.end()
  }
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
