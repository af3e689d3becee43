/**
 * Recovers from a lost quorum on one member's host. It saves the most recent survivor and restores that snapshot. Running the member
 * itself with --force-new-cluster would keep the cluster ID and reuse revisions, so neither old members nor watchers would notice.
 */
import { join } from 'node:path'
import { QuorateError } from '../../base/errors.js'
import { rejoinCommand, type Replacement } from '../../storage/etcd/fence/records.js'
import { storedClientUrls } from '../../storage/etcd/snapshot/snapshot-file.js'
import { type MemberMachine, memberSettings, withTag } from './member-machine.js'
import { commitData, stageData, startWithNewData, unfinishedNote, withStaging } from './replace-data.js'
import { saveNewest } from './survivor-snapshot.js'
import { assertQuorumLost, type Contacts, contactMembers, knownUrls, replacementFor, type Survivors } from './survivors.js'

export interface RecoverOptions {
  /** Runs the checks and chooses the survivor, but changes nothing. */
  readonly dryRun: boolean
}

export interface Recovery {
  /** The survivor whose data is used. */
  readonly member: string
  /** The last revision that the survivor had. */
  readonly revision: number
  /** The members that have yet to rejoin: client URLs on a host, and host names in a lab. */
  readonly toRejoin: readonly string[]
  /** True if an interrupted run had already replaced the data. */
  readonly resumed: boolean
}

/** Returns the survivors that a host can use: its own data directory, and the members that it reaches. */
export function hostSurvivors({ member, files, survey }: Pick<MemberMachine, 'member' | 'files' | 'survey'>): Survivors {
  const { name, dataDir, clientUrl } = memberSettings(member)
  return { survey, directories: [{ name, clientUrl, dataDir: files.locate(dataDir) }], program: process.env.QUORATE_ETCD ?? 'etcd' }
}

/** Throws QuorateError ClusterAlive, before it changes anything, if it finds a quorum. `afterStart` is the last step. */
export async function recoverCluster(host: MemberMachine, options: RecoverOptions, afterStart?: () => Promise<void>): Promise<Recovery> {
  const machine = withTag(host, 'recover')
  const recovery = (await interruptedRecovery(machine)) ?? (await replaceWithNewest(machine, options))
  if (!options.dryRun) await startWithNewData(machine, { afterStart })
  return recovery
}

async function replaceWithNewest(machine: MemberMachine, { dryRun }: RecoverOptions): Promise<Recovery> {
  const { print } = machine
  const survivors = hostSurvivors(machine)
  const urls = knownUrls(survivors)
  print('Checking that no etcd member has quorum')
  const contacts = await checkQuorumLost(machine, urls)
  for (const { error } of contacts.unreached) print(`No response from ${error}`)
  const { clientUrl } = memberSettings(machine.member)
  const toRejoin = [...contacts.reached, ...contacts.unreached]
    .map(({ url }) => url)
    .filter((url) => url !== clientUrl)
    .toSorted()
  return withStaging(machine, async (dir) => {
    const file = join(dir, 'survivor.db')
    print('Reading the data of the survivors')
    const { member, revision, replacement } = await saveNewest(file, survivors, contacts, print)
    if (replacement) throw alreadyRecovered(replacement)
    const recovery: Recovery = { member, revision, toRejoin, resumed: false }
    await stageData(machine, file, revision)
    if (dryRun) return recovery
    // Those steps take time, in which a failed host can return.
    await checkQuorumLost(machine, urls)
    await commitData(machine, JSON.stringify(recovery))
    return recovery
  })
}

async function interruptedRecovery(machine: MemberMachine): Promise<Recovery | undefined> {
  const { files, survey, print } = machine
  const { dataDir, clientUrl } = memberSettings(machine.member)
  const note = unfinishedNote(machine)
  // The note of a restore is a digest. If members have joined since the note was written, this is another loss of quorum.
  if (!note?.startsWith('{') || storedClientUrls(files.locate(join(dataDir, 'member/snap/db'))).length > 1) return undefined
  const recovery = JSON.parse(note) as Recovery
  // While this member was stopped, the others may have regained quorum or been recovered.
  if ((await contactMembers([clientUrl], survey)).reached.length === 0) await checkQuorumLost(machine, recovery.toRejoin)
  print('Found an interrupted recovery. Writes made since then are kept')
  return { ...recovery, resumed: true }
}

async function checkQuorumLost({ survey, member }: MemberMachine, urls: readonly string[]): Promise<Contacts> {
  const { clientUrl } = memberSettings(member)
  const found = await contactMembers(urls, survey)
  // The members that this host has fenced serve nothing, even with a quorum.
  const contacts = { ...found, reached: found.reached.filter((each) => replacementFor(each, found)?.endpoint !== clientUrl) }
  const [replacement] = contacts.reached.flatMap((each) => replacementFor(each, found) ?? [])
  if (replacement) throw alreadyRecovered(replacement)
  const own = contacts.reached.find(({ url }) => url === clientUrl)
  assertQuorumLost(contacts, ({ url }) =>
    own && own.status.leaderId !== '0'
      ? 'Nothing was changed. Run "quorate etcd status" to check the members.'
      : `Nothing was changed. If this host's member cannot return to that cluster, run "${rejoinCommand({ endpoint: url })}".`,
  )
  return contacts
}

/** The successor may only be unreachable from here, and a second recovery would discard its writes. */
function alreadyRecovered(replacement: Replacement): QuorateError {
  return new QuorateError('ClusterAlive', `this etcd cluster has already been recovered at ${replacement.endpoint}`, {
    remedy: `Nothing was changed. To join that cluster, run "${rejoinCommand(replacement)}". If its data is lost, see "Recovering from a lost quorum" in docs/hosts/etcd.md.`,
  })
}
