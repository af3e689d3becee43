/** Reports the hand edits that an upgrade keeps, and stops an upgrade that would overwrite one. */
import { QuorateError } from '../../base/errors.js'
import { escapeText } from '../../base/terminal-text.js'
import { unifiedDiff } from './diff.js'
import type { Merged } from './merge.js'

/** Starts the line that lists the documents that a --config file changes. `provider ssh` reads it. */
export const changedKindsLabel = 'The file changes'

/** The change of one file or object. */
export interface Change<T extends object = object> extends Merged<T> {
  /** A file, or an object such as "Deployment kube-system/coredns". */
  readonly path: string
  /** The version in use, if there is one. */
  readonly current: T | undefined
}

/** Throws QuorateError ManifestConflict with the differences if the upgrade would overwrite a hand edit. */
export function assertNoConflicts(changes: readonly Change[]): void {
  const details = changes
    .filter(({ conflicts }) => conflicts.length > 0)
    .map((change) => `${change.path} and the configuration disagree about ${change.conflicts.join(', ')}:\n${unifiedDiff(change)}`)
  if (details.length === 0) return
  throw new QuorateError('ManifestConflict', `the upgrade would overwrite edits, so nothing was changed\n${details.join('').trimEnd()}`, {
    remedy:
      'Make both agree about each of these settings, then run the command again. Edit the file or object, or the configuration: your --config file, your --patches, or the ConfigMap kubeadm-config or kubelet-config in kube-system.',
  })
}

/** Returns the differences, as `diff -u` prints them. */
export function differences(changes: readonly Change[]): string {
  return escapeText(changes.map(unifiedDiff).join(''))
}

export function keptLines(changes: readonly Change[]): string[] {
  return changes.filter(({ kept }) => kept.length > 0).map(({ path, kept }) => `Keeping the edits of "${path}": ${kept.join(', ')}`)
}

export function changedKindsLines(kinds: readonly string[] = []): string[] {
  return kinds.length > 0 ? [`${changedKindsLabel}: ${kinds.join(', ')}`] : []
}
