/**
 * The contents of an etcd data directory that belong to a Kubernetes cluster. The etcd package of Debian and Ubuntu starts a member of its
 * own in /var/lib/etcd/default. Quorate's member uses /var/lib/etcd/member, so it ignores that directory and never deletes it.
 */
import { existsSync, readdirSync } from 'node:fs'
import { join, posix } from 'node:path'
import type { NodeFiles } from '../machine/node-files.js'

export const packagedDataPath = '/var/lib/etcd/default'

/** The start of the names of the directories in which `reset` has set data aside. They belong to no later cluster. */
export const resetPrefix = 'before-reset-'

/** Returns the paths in a data directory, except for the data of the distribution's etcd service and of clusters before a reset. */
export function clusterDataIn(files: NodeFiles, dataDir: string): string[] {
  return files
    .list(dataDir)
    .filter((name) => !name.startsWith(resetPrefix))
    .map((name) => posix.join(dataDir, name))
    .filter((path) => path !== packagedDataPath)
}

/** Returns whether etcd would continue from this data directory. Without a write-ahead log, it starts as a new member. */
export function hasMemberData(dataDir: string): boolean {
  const wal = join(dataDir, 'member/wal')
  return existsSync(wal) && readdirSync(wal).some((name) => name.endsWith('.wal'))
}
