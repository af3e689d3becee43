/**
 * Recovers the etcd of a cluster of local processes. All members' disks are on this machine, so a killed member is a survivor too, and
 * every member gets the recovered data.
 */
import { join } from 'node:path'
import type { RecoverOptions, Recovery } from '../../../../adm/etcd/recover.js'
import type { SurveyOptions } from '../../../../adm/etcd/survey.js'
import { saveNewest } from '../../../../adm/etcd/survivor-snapshot.js'
import { assertQuorumLost, type Contacts, contactMembers, type Survivors } from '../../../../adm/etcd/survivors.js'
import { makeDirectory, remove } from '../../../../base/node/files.js'
import type { Progress } from '../../../config/options.js'
import { type LocalContext, withClusterLock } from '../../../context.js'
import { nothingToRecover } from '../../provider.js'
import { openProcessCluster, type ProcessCluster } from '../process-cluster.js'
import { ownEtcd } from './cluster-etcd.js'
import { finishRestore, membersOf, restoreMembers, stagingPrefix } from './restore.js'

/** Returns all members as survivors, the running ones first. */
export function processSurvivors(context: LocalContext, cluster: ProcessCluster, survey: SurveyOptions): Survivors {
  const rank = ({ name }: { name: string }): number => (cluster.processes.running(name) ? 0 : 1)
  const program = ownEtcd(context, cluster.state) ?? process.env.QUORATE_ETCD ?? 'etcd'
  return { survey, program, directories: membersOf(cluster).toSorted((a, b) => rank(a) - rank(b)) }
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
    const survivors = processSurvivors(context, cluster, survey)
    const checkQuorumLost = async (): Promise<Contacts> => {
      const contacts = await contactMembers(
        survivors.directories.map(({ clientUrl }) => clientUrl),
        survey,
      )
      assertQuorumLost(contacts, () => nothingToRecover(name))
      return contacts
    }
    progress.working('Checking that no etcd member has quorum')
    const contacts = await checkQuorumLost()
    const replacedEarlier = dryRun ? [] : finishRestore(cluster)
    const dir = join(cluster.paths.dir, `${stagingPrefix}survivor`)
    try {
      makeDirectory(dir)
      const file = join(dir, 'survivor.db')
      progress.working('Reading the data of the survivors')
      const { member, revision } = await saveNewest(file, survivors, contacts, (line) => progress.done(line))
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
