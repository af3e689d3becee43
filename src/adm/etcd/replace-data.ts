/**
 * The steps that `snapshot restore` and `recover` share on a host. The data of a new one-member cluster is built next to the member's
 * data, and then swapped in. A note inside the new data lets the next run continue after an interruption.
 */
import { join } from 'node:path'
import { messageOf, QuorateError } from '../../base/errors.js'
import { renameSync } from '../../base/node/busy-files.js'
import { makeDirectory, remove, syncDirectory } from '../../base/node/files.js'
import { warningLine } from '../../base/warning.js'
import { restoredRevision } from '../../storage/etcd/snapshot/restored-revision.js'
import { storedClientUrls } from '../../storage/etcd/snapshot/snapshot-file.js'
import { hasMemberData } from './data-directory.js'
import { type MemberMachine, memberSettings, setDataAside, setMemberFlags, startMember, stopMember } from './member-machine.js'
import { findMemberPrograms } from './programs/programs.js'
import { unpackSnapshot } from './programs/unpack.js'
import type { Member } from './survey.js'

const stagingDir = 'quorate-restoring'
const stagedDataDir = `${stagingDir}/data`
/** It is among the new data, so one rename puts both in place. */
const noteFile = 'member/quorate-unfinished-restore'

function inDataDir({ member }: MemberMachine, ...parts: readonly string[]): string {
  return join(memberSettings(member).dataDir, ...parts)
}

/** Returns whether a run was interrupted between moving the old data out and the new data in. */
function isHalfSwapped(machine: MemberMachine): boolean {
  return machine.files.exists(inDataDir(machine, stagedDataDir, noteFile)) && !hasMemberData(machine.files.locate(inDataDir(machine)))
}

/** Returns the note of an interrupted run that had already moved the old data aside. */
export function unfinishedNote(machine: MemberMachine): string | undefined {
  // If members have joined since the note was written, its run is long over.
  if (storedClientUrls(machine.files.locate(inDataDir(machine, 'member/snap/db'))).length > 1) return undefined
  return machine.files.read(inDataDir(machine, isHalfSwapped(machine) ? stagedDataDir : '', noteFile))
}

/** Calls `use` with an empty directory on the member's disk, and removes it afterward. */
export async function withStaging<T>(machine: MemberMachine, use: (dir: string) => Promise<T>): Promise<T> {
  const dir = machine.files.locate(inDataDir(machine, stagingDir))
  remove(dir)
  makeDirectory(dir)
  try {
    return await use(dir)
  } finally {
    remove(dir)
  }
}

/** Builds the new data from a verified snapshot, above `lastRevision`. If etcd can try that data, `prepare` runs on it. */
export async function stageData(
  machine: MemberMachine,
  snapshot: string,
  lastRevision: number,
  prepare: (client: Member) => Promise<void>,
): Promise<void> {
  const { member, files, clock, print } = machine
  const { name, peerUrl, clientUrl } = memberSettings(member)
  await unpackSnapshot({
    programs: findMemberPrograms(files),
    snapshot,
    revision: restoredRevision(lastRevision, clock.now()),
    members: [{ name, peerUrl, dataDir: files.locate(inDataDir(machine, stagedDataDir)) }],
    workDir: files.locate(inDataDir(machine, stagingDir)),
    clock,
    warn: (message) => print(warningLine(message)),
    firstStart: { clientUrl, run: prepare },
  })
}

/** Stops the member, and replaces its data with the staged data. */
export async function commitData(machine: MemberMachine, note: string): Promise<void> {
  machine.files.write(inDataDir(machine, stagedDataDir, noteFile), note)
  await swap(machine)
}

async function swap(machine: MemberMachine): Promise<void> {
  const { print, files, service } = machine
  const dataDir = files.locate(inDataDir(machine))
  print('Stopping the etcd member and any control plane components on this host')
  await stopMember(machine)
  // If the host reboots between the two renames, etcd must not start an empty cluster.
  setMemberFlags(machine, { 'initial-cluster-state': 'existing' })
  const aside = setDataAside(machine)
  try {
    renameSync(join(dataDir, stagedDataDir, 'member'), join(dataDir, 'member'))
  } catch (error) {
    aside.undo()
    await service.start()
    throw new QuorateError('RestoreFailed', `cannot move the restored data, so the previous data was put back: ${messageOf(error)}`, {
      cause: error,
    })
  }
  syncDirectory(dataDir)
  if (aside.path) print(`Moved the previous etcd data to ${aside.path}`)
}

export interface StepsAfterStart {
  /** If this step fails, the note stays, so that the next run repeats it. */
  required(): Promise<void>
  readonly last?: (() => Promise<void>) | undefined
}

/** Starts the member with the new data, runs the steps, and removes the note. */
export async function startWithNewData(machine: MemberMachine, { required, last }: StepsAfterStart): Promise<void> {
  const removeNote = (): void => machine.files.remove(inDataDir(machine, noteFile))
  if (isHalfSwapped(machine)) await swap(machine)
  machine.files.remove(inDataDir(machine, stagingDir))
  machine.print('Starting the etcd member')
  await startMember(machine).catch((error: unknown) => {
    // The next run must not continue with data that does not start.
    removeNote()
    throw error
  })
  await required()
  try {
    await last?.()
  } finally {
    removeNote()
  }
}
