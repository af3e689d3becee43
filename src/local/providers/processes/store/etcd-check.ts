/** Keeps a member from starting with an etcd that cannot open its data. A package manager can replace the installed etcd at any time. */
import { join } from 'node:path'
import { QuorateError } from '../../../../base/errors.js'
import type { EtcdVersion } from '../../../../manifests/etcd.js'
import { BoltFile } from '../../../../storage/etcd/snapshot/bolt-file.js'
import type { LocalContext } from '../../../context.js'
import { etcdCacheDirectory } from '../../../upstream/etcd.js'
import type { ProcessCluster } from '../process-cluster.js'
import { etcdToRun } from './cluster-etcd.js'

/** Throws QuorateError EtcdMissing or EtcdUnusable if one of these stopped processes runs a member, and no suitable etcd is available. */
export function checkEtcd(context: LocalContext, cluster: ProcessCluster, processes: readonly string[]): void {
  const directories = processes.flatMap((name) => dataDirectoryOf(cluster, name) ?? [])
  checkEtcdOpens(context, cluster, directories)
}

/** Like `checkEtcd`, for data directories that the members are about to get. */
export function checkEtcdOpens(context: LocalContext, { state }: ProcessCluster, directories: readonly string[]): void {
  if (directories.length === 0 || !state.etcdVersion || state.settings?.upstream) return
  // A newer etcd may have upgraded the data since the cluster was created.
  const minor = Math.max(state.etcdVersion.minor, ...directories.map(storedMinor))
  const remedy = state.etcdRelease
    ? `Remove ${etcdCacheDirectory(context.home, state.etcdRelease)} if it exists, and run \`quorate up ${state.name}\` to download etcd again. The data is unchanged.`
    : `Put etcd 3.${minor} first on your PATH, and try again. It is at https://github.com/etcd-io/etcd/releases. The data is unchanged.`
  let found: EtcdVersion
  try {
    found = etcdToRun(context, state)
  } catch (error) {
    if (!(error instanceof QuorateError)) throw error
    throw new QuorateError(error.code, error.message, { remedy, cause: error })
  }
  // etcd upgrades its data by one minor version at a time, and a downgrade must be prepared on the running cluster.
  if (found.minor < minor || found.minor > minor + 1)
    throw new QuorateError(
      'EtcdUnusable',
      `etcd ${found.text} cannot open the data of cluster "${state.name}", which etcd 3.${minor} wrote`,
      { remedy },
    )
}

function dataDirectoryOf({ state, paths }: ProcessCluster, process: string): string | undefined {
  if (state.etcdMembers.some(({ name }) => name === process)) return join(paths.store, process)
  const isStacked = state.store === 'stacked' && state.controlPlanes.some(({ name }) => name === process)
  return isStacked ? join(paths.node(process), 'var/lib/etcd') : undefined
}

/** Returns the minor version in a member's database, or 0 if it is unknown. etcd itself reports a damaged database. */
function storedMinor(dataDirectory: string): number {
  let file: BoltFile | undefined
  try {
    file = new BoltFile(join(dataDirectory, 'member/snap/db'))
    const version = [...file.entries('cluster')].find(({ key }) => key.toString() === 'clusterVersion')
    return Number(version?.value.toString().split('.')[1]) || 0
  } catch {
    return 0
  } finally {
    file?.close()
  }
}
