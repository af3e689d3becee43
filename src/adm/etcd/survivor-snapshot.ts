/** Saves the most recent data that is left of an etcd cluster without quorum. It changes no member. */
import { randomBytes } from 'node:crypto'
import { existsSync, readdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { messageOf, QuorateError } from '../../base/errors.js'
import { retry } from '../../base/poll.js'
import type { Replacement } from '../../storage/etcd/fence/records.js'
import { storedReplacement } from '../../storage/etcd/fence/succession.js'
import type { MemberClient, MemberStatus } from '../../storage/etcd/member-client.js'
import type { SnapshotInfo } from '../../storage/etcd/snapshot/snapshot-file.js'
import { type SavedSnapshot, saveSnapshot, writeSnapshotFile } from './operations.js'
import { withReplay } from './programs/replay.js'
import { memberClient, type SurveyOptions } from './survey.js'
import { assertTrusted, type Contacts, contactMembers, knownUrls, replacementFor, type Survivors } from './survivors.js'

export interface NewestSurvivor {
  readonly member: string
  readonly revision: number
  readonly info: SnapshotInfo
  /** Set if the data says that its cluster has been replaced. */
  readonly replacement: Replacement | undefined
}

const compactionTimeoutMs = 60_000

/**
 * Writes a snapshot of the survivor with the highest revision, and reports each one that it examines. A restore raises the revision, so
 * the data of a replaced cluster never wins. Throws QuorateError SnapshotFailed if no survivor is usable.
 */
export async function saveNewest(
  file: string,
  { survey, directories, program }: Survivors,
  { reached }: Contacts,
  report: (line: string) => void,
): Promise<NewestSurvivor> {
  const { clock } = survey
  const errors: string[] = []
  let best: NewestSurvivor | undefined
  const skip = (name: string, error: unknown): void => {
    if (error instanceof QuorateError && ['EtcdRuns', 'FileUnwritable'].includes(error.code)) throw error
    // Older data must not win because there was no room to read the newer.
    if (/no space left/i.test(messageOf(error))) throw cannotWrite(file, error)
    errors.push(`${name}: ${messageOf(error)}`)
    report(`Skipping ${errors.at(-1)}`)
  }
  const examine = async (member: string, client: MemberClient, { revision, alarms, memberId }: MemberStatus): Promise<void> => {
    if (alarms.some((each) => each.alarm === 'CORRUPT' && each.memberId === memberId)) throw new Error('its data has a CORRUPT alarm')
    report(`${member} has revision ${revision}`)
    if (best && best.revision >= revision) return
    const replacement = storedReplacement([await client.view()])
    const info = await writeSnapshotFile(file, (output) => client.snapshot((piece) => writeFileSync(output, piece)))
    best = { member, revision, info, replacement }
  }
  for (const { name, dataDir } of directories) {
    if (!hasMemberData(dataDir)) {
      skip(name, `${dataDir} has no etcd data`)
      continue
    }
    await withReplay({ dataDir, workDir: `${file}.${randomBytes(4).toString('hex')}.part`, program, clock }, async (copy) => {
      const status = await copy.status()
      // A restore discards the history anyway. Without it, a full database usually fits its quota again.
      if (status.alarms.length > 0 && status.alarms.every(({ alarm }) => alarm === 'NOSPACE')) {
        await retry({ clock, timeoutMs: compactionTimeoutMs, intervalMs: 200 }, () => copy.compact(status.revision))
        await copy.defragment()
      }
      await examine(name, copy, status)
    }).catch((error: unknown) => skip(name, error))
  }
  for (const { name, url, status } of reached.toSorted((a, b) => b.status.revision - a.status.revision)) {
    if (best && best.revision >= status.revision) break
    const client = memberClient(url, survey)
    await examine(name, client, status)
      .catch((error: unknown) => skip(name, error))
      .finally(() => client.close())
  }
  if (best) return best
  throw new QuorateError('SnapshotFailed', `no reachable etcd member has usable data:\n  ${errors.join('\n  ')}`, {
    remedy: 'Nothing was changed. Use the host of another member, or restore a backup with "quorate etcd snapshot restore".',
  })
}

function cannotWrite(file: string, cause: unknown): QuorateError {
  return new QuorateError('FileUnwritable', `cannot write ${file}: ${messageOf(cause)}`, {
    remedy: 'Nothing was changed. Free up twice the size of the etcd data directory on that disk, then run the command again.',
    cause,
  })
}

/** Returns whether etcd would continue from this data directory. Without a write-ahead log, it starts as a new member. */
export function hasMemberData(dataDir: string): boolean {
  const wal = join(dataDir, 'member/wal')
  return existsSync(wal) && readdirSync(wal).some((name) => name.endsWith('.wal'))
}

/** Like `saveSnapshot`, but if the endpoints do not respond, it uses another member with quorum, or else the most recent survivor. */
export async function saveFromAnyMember(file: string, survey: SurveyOptions, findSurvivors: () => Survivors): Promise<SavedSnapshot> {
  try {
    return await saveSnapshot(file, survey)
  } catch (error) {
    if (!(error instanceof QuorateError && error.code === 'EtcdUnreachable')) throw error
  }
  const survivors = findSurvivors()
  const contacts = await contactMembers(knownUrls(survivors), survey)
  const endpoints = contacts.reached.filter((each) => each.status.leaderId !== '0' && !replacementFor(each, contacts)).map(({ url }) => url)
  if (endpoints.length > 0) return saveSnapshot(file, { ...survey, access: { ...survey.access, endpoints } })
  assertTrusted(contacts)
  if (!existsSync(dirname(file)))
    throw new QuorateError('FileUnwritable', `cannot write ${file}: its directory does not exist`, {
      remedy: 'Specify a file in a writable directory.',
    })
  const { info, member } = await saveNewest(file, survivors, contacts, () => undefined)
  return { ...info, member, hasQuorum: false }
}
