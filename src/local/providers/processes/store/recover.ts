/**
 * Recovers the etcd of a cluster of local processes. All members' disks are on this machine, so a killed member is a survivor too, and
 * every member gets the recovered data.
 */
import { join } from 'node:path'
import { type Finding, findCurrentCluster } from '../../../../adm/etcd/current-cluster.js'
import { assertQuorumLost, type RecoverOptions, type Recovery } from '../../../../adm/etcd/recover.js'
import type { SurveyOptions } from '../../../../adm/etcd/survey.js'
import { type SurvivorDirectory, survivorDirectory } from '../../../../adm/etcd/survivor-directory.js'
import { saveNewest } from '../../../../adm/etcd/survivor-snapshot.js'
import { etcdProgram } from '../../../../base/etcd-environment.js'
import { makeDirectory, remove } from '../../../../base/node/files.js'
import type { Progress } from '../../../config/options.js'
import { type LocalContext, withClusterLock } from '../../../context.js'
import { nothingToRecover } from '../../provider.js'
import { openProcessCluster, type ProcessCluster } from '../process-cluster.js'
import { ownEtcd } from './cluster-etcd.js'
import { finishRestore, membersOf, restoreMembers, stagingPrefix } from './restore.js'

/** Returns the data directories of all members, the running ones first. */
export function memberDirectories(context: LocalContext, cluster: ProcessCluster): SurvivorDirectory[] {
  const rank = ({ name }: { name: string }): number => (cluster.processes.running(name) ? 0 : 1)
  const program = ownEtcd(context, cluster.state) ?? etcdProgram()
  return membersOf(cluster)
    .toSorted((a, b) => rank(a) - rank(b))
    .map((member) => survivorDirectory(member, program, context.clock))
}

/** Stops the cluster and replaces the data of its members. The cluster stays stopped. */
export function recoverStore(
  context: LocalContext,
  name: string,
  { dryRun, survey }: RecoverOptions & { readonly survey: SurveyOptions },
  progress: Progress,
): Promise<Recovery> {
  return withClusterLock(context, name, async () => {
    const cluster = openProcessCluster(context, name)
    const checkQuorumLost = async (): Promise<Finding> => {
      const found = await findCurrentCluster(survey)
      assertQuorumLost(found, () => nothingToRecover(name))
      return found
    }
    progress.working('Checking that no etcd member has quorum')
    const running = (await checkQuorumLost()).cluster?.reports ?? []
    const replacedEarlier = dryRun ? [] : finishRestore(cluster)
    const dir = join(cluster.paths.dir, `${stagingPrefix}survivor`)
    try {
      makeDirectory(dir)
      const file = join(dir, 'survivor.db')
      progress.working('Reading the data of the survivors')
      const survivors = { survey, directories: memberDirectories(context, cluster), running }
      const { member, revision } = await saveNewest(file, survivors, (line) => progress.done(line))
      progress.working(dryRun ? `Trying the data of ${member}` : `Stopping the cluster and giving every member the data of ${member}`)
      const steps = { progress, dryRun, confirm: checkQuorumLost }
      const { replaced } = await restoreMembers(context, cluster, { file, lastRevision: revision }, steps)
      for (const path of [...replacedEarlier, ...replaced]) progress.done(`The replaced data is in ${path}`)
      return { member, revision, toRejoin: [], resumed: replacedEarlier.length > 0 }
    } finally {
      remove(dir)
    }
  })
}
