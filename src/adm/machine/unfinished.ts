/** The records that a command keeps while it changes a host. A record that remains lets the next run finish the work. */
import { QuorateError } from '../../base/errors.js'
import { isRecord } from '../../base/record.js'
import type { NodeFiles } from './node-files.js'

export const unfinishedSetupPath = '/etc/kubernetes/quorate-unfinished-setup.json'
export const unfinishedUpgradePath = '/etc/kubernetes/quorate-unfinished-upgrade.json'

/** Returns undefined if there is no record. Throws QuorateError FileUnreadable if it is damaged. */
export function readUnfinished<T>(files: NodeFiles, path: string): Partial<T> | undefined {
  // Only root can see the record. Other users get a better error from the preflight checks.
  if (!files.exists(path)) return undefined
  const text = files.read(path) ?? ''
  try {
    const record: unknown = JSON.parse(text)
    if (isRecord(record)) return record as Partial<T>
  } catch {
    // The error below covers this case.
  }
  throw new QuorateError('FileUnreadable', `${path} cannot be read: it does not contain a JSON object`, {
    remedy: 'Remove the file, then run the command again.',
  })
}
