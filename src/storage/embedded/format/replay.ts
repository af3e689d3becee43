/** Decides which log entries to replay, and distinguishes an interrupted write from damage. */
import type { BrokenEntry, LogContents, LogEntry } from './log-file.js'

export interface Replay {
  /** The entries that follow the data file's last one without a gap, each with the index of its log file. */
  readonly entries: readonly (LogEntry & { readonly file: number })[]
  /** The final entry, if a crash interrupted its write. It is dropped. */
  readonly torn?: BrokenEntry & { readonly file: number }
  /** Set when acknowledged entries, from `first` to `last`, cannot be replayed. `broken` is the first of them, if it was found. */
  readonly lost?: { readonly first: number; readonly last: number; readonly broken?: BrokenEntry & { readonly file: number } }
}

/** `files` hold the entries after `applied`. `mark` is the highest sequence number that is known to have been durable. */
export function planReplay(files: readonly LogContents[], applied: number, mark: number): Replay {
  const found = files.flatMap(({ entries }, file) => entries.map((entry) => ({ ...entry, file }))).sort((a, b) => a.sequence - b.sequence)
  const gap = found.findIndex(({ sequence }, index) => sequence !== applied + 1 + index)
  const entries = gap < 0 ? found : found.slice(0, gap)
  const first = applied + 1 + entries.length
  const last = Math.max(mark, found.at(-1)?.sequence ?? 0)
  const broken = files.flatMap((each, file) => each.broken.map((entry) => ({ ...entry, file }))).find(({ sequence }) => sequence === first)
  // A disk that reports a sync early can cut off the last entry even though the mark covers it.
  const isTail = last < first || (last === first && broken?.isCutOff)
  return gap < 0 && isTail ? { entries, torn: broken } : { entries, lost: { first, last, broken } }
}
