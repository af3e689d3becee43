/** Decides which of a node's scheduled backups `reset` deletes. They contain the cluster's keys, but can be the last copy of its data. */
import { type Backup, backupsDirectory, deleteBackup, listBackups, removeAbandonedStaging } from '../../backups/directory.js'
import { backupStatusPath, parseBackupStatus } from '../../backups/status.js'
import type { NodeFiles } from '../../machine/node-files.js'
import { type Fate, isLastCopy } from './fate.js'
import { removeIfEmpty } from './leftovers.js'

/** Returns the backups of a cluster that other hosts keep. Those from before a restore or of an earlier cluster are not among them. */
export function backupsToDelete(files: NodeFiles, { data, keys }: Fate): Backup[] {
  if (keys === undefined || isLastCopy(keys) || isLastCopy(data)) return []
  const { history } = parseBackupStatus(files.read(backupStatusPath))
  return listBackups(files).filter((backup) => backup.history === history)
}

export function deleteBackups(files: NodeFiles, fate: Fate): void {
  for (const { path } of backupsToDelete(files, fate)) deleteBackup(files, path)
  removeAbandonedStaging(files)
  removeIfEmpty(files, [backupsDirectory])
}

/** Returns the sentence that precedes the prompt, if any backups will be deleted. */
export function backupLines(files: NodeFiles, fate: Fate): string[] {
  if (backupsToDelete(files, fate).length === 0) return []
  return [`This host's backups of the cluster in ${backupsDirectory} will be deleted, because they contain its keys.`]
}

/** Returns the sentence that points out the backups that remain, if there are any. */
export function keptBackupLines(files: NodeFiles): string[] {
  if (files.list(backupsDirectory).length === 0) return []
  return [`Keeping the backups in ${backupsDirectory}. They contain keys and Secrets, so delete them before you give this host away`]
}
