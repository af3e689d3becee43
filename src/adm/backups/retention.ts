/** Decides which backups to delete. It never chooses the last backup of a history, which can be the only copy of that data. */
import type { Backup } from './directory.js'

export type Retained = Pick<Backup, 'history' | 'sizeBytes' | 'isFinished'>

const countMax = 28
/** No shortage of space reduces the finished backups below this number. */
const countMin = 2
/** The share of their file system that backups may fill, so that they leave room for images and logs to grow. */
const diskShareMax = 0.1

/** Returns the backups that exceed the limits. Every function here takes and returns backups oldest first. */
export function surplusBackups<B extends Retained>(backups: readonly B[], capacityBytes: number): B[] {
  const surplus: B[] = []
  for (const backup of expendable(backups)) {
    const rest = backups.filter((each) => !surplus.includes(each))
    const finished = rest.filter(({ isFinished }) => isFinished)
    if (!backup.isFinished || finished.length > countMax || totalBytes(finished) > capacityBytes * diskShareMax) surplus.push(backup)
  }
  return surplus
}

/** Returns the oldest backups that free this much space, or undefined if even all expendable ones do not. */
export function backupsToFree<B extends Retained>(backups: readonly B[], bytes: number): B[] | undefined {
  const chosen: B[] = []
  for (const backup of expendable(backups)) if (totalBytes(chosen) < bytes) chosen.push(backup)
  return totalBytes(chosen) >= bytes ? chosen : undefined
}

function expendable<B extends Retained>(backups: readonly B[]): B[] {
  const newest = backups.filter(({ isFinished }) => isFinished).slice(-countMin)
  return backups.filter((backup, index) => !newest.includes(backup) && backups[index + 1]?.history === backup.history)
}

function totalBytes(backups: readonly Retained[]): number {
  return backups.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
}
