/** Saves the most recent data that is left of an etcd cluster without quorum. It changes no member. */
import { messageOf, QuorateError } from '../../base/errors.js'
import { retry } from '../../base/poll.js'
import { storedReplacement } from '../../storage/etcd/fence/cluster-views.js'
import type { MemberView } from '../../storage/etcd/fence/member-view.js'
import type { Replacement } from '../../storage/etcd/fence/records.js'
import { replacementOf } from '../../storage/etcd/fence/succession.js'
import type { EtcdMember } from '../../storage/etcd/members.js'
import type { SnapshotInfo } from '../../storage/etcd/snapshot/snapshot-file.js'
import type { Contact } from './contacts.js'
import { reportName } from './health/report.js'
import type { SurvivorDirectory } from './survivor-directory.js'
import { ioOf, type Member, type SurveyOptions, withMember } from './survey.js'

export interface Survivors {
  readonly survey: SurveyOptions
  /** The members whose data is on this machine. Of two with the same revision, the first is used. */
  readonly directories: readonly SurvivorDirectory[]
  /** The members that respond. */
  readonly running: readonly Contact[]
  /** Returns the error for data whose successor does not respond. If it is absent, such data is saved. */
  readonly fencedError?: (replacement: Replacement) => QuorateError
}

export interface NewestSurvivor {
  readonly member: string
  readonly revision: number
  readonly info: SnapshotInfo
  /** The survivors that could not be used, each with the reason. */
  readonly skipped: readonly string[]
}

interface Candidate {
  readonly revision: number
  readonly view: MemberView
}

const compactionTimeoutMs = 60_000
/** After these errors, another survivor could be the wrong one. */
const fatalCodes = ['EtcdRuns', 'EtcdDown', 'FileUnwritable', 'ClusterAlive', 'NodeFenced']

/** Writes a snapshot of the most recent survivor, and reports each one that it examines. Throws QuorateError SnapshotFailed if none is usable. */
export async function saveNewest(file: string, survivors: Survivors, report: (line: string) => void): Promise<NewestSurvivor> {
  const { survey, directories, running, fencedError } = survivors
  const errors: string[] = []
  let best: (NewestSurvivor & Candidate) | undefined
  const skip = (name: string, error: unknown): void => {
    if (error instanceof QuorateError && fatalCodes.includes(error.code)) throw error
    // Older data must not win because there was no room to read the newer.
    if (/no space left/i.test(messageOf(error))) throw cannotWrite(file, error)
    errors.push(`${name}: ${messageOf(error)}`)
    report(`Skipping ${errors.at(-1)}`)
  }
  const examine = async (member: string, client: Member, members?: readonly EtcdMember[]): Promise<void> => {
    const { revision, alarms, memberId } = await client.status()
    if (alarms.some((each) => each.alarm === 'CORRUPT' && each.memberId === memberId)) throw new Error('its data has a CORRUPT alarm')
    report(`${member} has revision ${revision}`)
    const view = { ...(await client.view()), ...(members && { members }) }
    const replacement = storedReplacement([view])
    if (replacement && fencedError) {
      if (running.some(({ status }) => status?.clusterId === replacement.successorId)) throw new Error('its data is fenced')
      throw fencedError(replacement)
    }
    if (best && !isNewer({ revision, view }, best)) return
    const info = await ioOf(survey).saveSnapshot(file, client)
    best = { member, revision, info, view, skipped: errors }
  }
  for (const { name, open } of directories)
    await open(file, async (copy, members) => {
      await shrinkIfFull(copy, survey)
      await examine(name, copy, members)
    }).catch((error: unknown) => skip(name, error))
  for (const contact of running) {
    const name = reportName(contact)
    await withMember(contact.url, survey, (client) => examine(name, client)).catch((error: unknown) => skip(name, error))
  }
  if (best) return best
  throw new QuorateError('SnapshotFailed', `no reachable etcd member has usable data:\n  ${errors.join('\n  ')}`, {
    remedy: 'Nothing was changed. Use the host of another member, or restore a backup with "quorate etcd snapshot restore".',
  })
}

/** A restore derives its revision from a clock, so the revisions of two clusters count only if neither has replaced the other. */
function isNewer(candidate: Candidate, best: Candidate): boolean {
  const isReplaced = ({ view }: Candidate, by: Candidate): boolean =>
    replacementOf(view.clusterId, [view, by.view])?.successorId === by.view.clusterId
  return isReplaced(best, candidate) || (!isReplaced(candidate, best) && candidate.revision > best.revision)
}

/** A restore discards the history anyway. Without it, a full database usually fits its quota again. */
async function shrinkIfFull(copy: Member, { clock }: SurveyOptions): Promise<void> {
  const { alarms, revision } = await copy.status()
  if (alarms.length === 0 || alarms.some(({ alarm }) => alarm !== 'NOSPACE')) return
  await retry({ clock, timeoutMs: compactionTimeoutMs, intervalMs: 200 }, () => copy.compact(revision))
  await copy.defragment()
}

function cannotWrite(file: string, cause: unknown): QuorateError {
  return new QuorateError('FileUnwritable', `cannot write ${file}: ${messageOf(cause)}`, {
    remedy: 'Nothing was changed. Free up twice the size of the etcd data directory on that disk, then run the command again.',
    cause,
  })
}
