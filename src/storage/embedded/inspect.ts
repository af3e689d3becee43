/** Verifies a data directory before LMDB opens it. It only reads, so files that it rejects stay as they are. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { QuorateError } from '../../base/errors.js'
import { Changes } from './changes.js'
import {
  damageError,
  dataName,
  lmdbLockSuffix,
  logAdvice,
  logNames,
  withFileErrors,
  restoreAdvice,
  stagedSuffix,
  withSource,
} from './data-files.js'
import { decodeBatch, type LoggedBatch } from './format/batch.js'
import { type DataContents, readDataFile } from './format/data-file.js'
import { type Commit, readCommits } from './format/lmdb-file.js'
import { decodeLogHeader, type LogHeader, logMagic, scanLog } from './format/log-file.js'
import { scanLogV1 } from './format/log-file-v1.js'
import { checkRevision, decodeRecord, withChecksum } from './format/record.js'
import { planReplay, type Replay } from './format/replay.js'
import { NewerFormatError } from './format/version.js'

export interface Inspection {
  readonly commit: Commit
  readonly data: DataContents
  /** The writes that are only in the log. Its `sequence` is the last one used, also when there are none. */
  readonly changes: Changes
  /** Describes the incomplete final entry, if there is one. */
  readonly tornTail: string | undefined
  /** The log files. A staged file is listed when a crash interrupted its installation. */
  readonly logFiles: readonly string[]
}

/** Returns undefined when the directory has never held a store. Throws QuorateError StoreUnusable or StoreFormatTooNew. */
export function inspectDirectory(dir: string): Inspection | undefined {
  const dataFile = join(dir, dataName)
  // Only a newer release can validate its files, so check the version first.
  for (const name of logNames) rejectNewerLog(join(dir, name))
  if (!existsSync(dataFile)) {
    const evidence = [...logNames, dataName + lmdbLockSuffix].find((name) => existsSync(join(dir, name)))
    if (evidence) throw damageError(`${dataFile} is missing, but ${evidence} next to it shows that the store had data`, restoreAdvice(dir))
    return undefined
  }
  const inspections: Inspection[] = []
  let failure: unknown
  for (const commit of withFileErrors(dataFile, restoreAdvice(dir), () => withSource(dataFile, readCommits))) {
    try {
      const data = withFileErrors(dataFile, restoreAdvice(dir), () => withSource(dataFile, (source) => readDataFile(source, commit)))
      inspections.push({ commit, data, ...(data.version === 1 ? inspectLogV1(dir, data) : inspectLog(dir, data)) })
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error
      failure = error
    }
  }
  // The synced commit comes first, and wins if the log brings it as far as the newest one.
  const [best] = inspections.toSorted((a, b) => b.changes.sequence - a.changes.sequence)
  if (!best) throw failure
  return best
}

function rejectNewerLog(file: string): void {
  try {
    readHeader(file)
  } catch (error) {
    if (error instanceof NewerFormatError) withFileErrors(file, '', () => readHeader(file))
  }
}

function readHeader(file: string): LogHeader {
  return withSource(file, (source) => decodeLogHeader(source.read(0, Math.min(source.size, 64 * 1024))))
}

type LogInspection = Pick<Inspection, 'changes' | 'tornTail' | 'logFiles'>

function inspectLog(dir: string, { state: { storeId, applied } }: DataContents): LogInspection {
  const remedy = logAdvice(dir)
  const logFiles = logNames.map((name) => {
    const staged = join(dir, name + stagedSuffix)
    return belongsTo(staged, storeId) ? staged : join(dir, name)
  })
  let mark = 0
  const contents = logFiles.map((file, index) => {
    if (!existsSync(file)) throw missingLog(dir, file)
    const bytes = withFileErrors(file, remedy, () => readFileSync(file))
    const header = withFileErrors(file, remedy, () => decodeLogHeader(bytes))
    if (header.storeId !== storeId || header.index !== index)
      throw damageError(`the write-ahead log ${file} does not belong to ${join(dir, dataName)}: one of them was replaced`, remedy)
    mark = Math.max(mark, header.mark)
    return scanLog(bytes, storeId, applied)
  })
  if (mark < applied) throw staleLog(dir, logFiles)
  return { logFiles, ...changesOf(planReplay(contents, applied, mark), { dir, logFiles, applied, decode: decodeBatch }) }
}

function belongsTo(file: string, storeId: string): boolean {
  try {
    return readHeader(file).storeId === storeId
  } catch {
    return false
  }
}

function inspectLogV1(dir: string, { state: { applied }, records, leases }: DataContents): LogInspection {
  const logFiles = logNames.map((name) => join(dir, name))
  // Format 1 creates each file when it first needs it.
  const files = logFiles.map((file) =>
    existsSync(file) ? withFileErrors(file, logAdvice(dir), () => readFileSync(file)) : Buffer.alloc(0),
  )
  if (files.some((bytes) => bytes.toString('latin1', 0, logMagic.length) === logMagic))
    throw damageError(`${join(dir, dataName)} has format 1 and is older than the write-ahead log next to it`, logAdvice(dir))
  // The entry that the data file ends with stays in the log until a later one overwrites it.
  const recent = files.map((bytes) => scanLogV1(bytes, applied - 1))
  if ((records.length > 0 || leases.size > 0) && recent.every(({ entries, broken }) => entries.length + broken.length === 0)) {
    const [first = ''] = logFiles
    throw existsSync(first) ? staleLog(dir, logFiles) : missingLog(dir, first)
  }
  const contents = recent.map(({ entries, broken }) => ({ entries: entries.filter(({ sequence }) => sequence > applied), broken }))
  // Without a mark, every entry that was written completely counts as acknowledged, and so does every entry before a later one.
  const mark = contents
    .flatMap(({ broken }) => broken)
    .reduce((last, { sequence, isCutOff }) => Math.max(last, isCutOff ? sequence - 1 : sequence), applied)
  return { logFiles, ...changesOf(planReplay(contents, applied, mark), { dir, logFiles, applied, decode: decodeBatchV1 }) }
}

function decodeBatchV1(body: Buffer): LoggedBatch {
  const { head, records } = decodeBatch(body)
  let at = 0
  const converted = head.records.map(([revision, length]) => {
    at += length
    return [revision, withChecksum(records.subarray(at - length, at), revision)] as const
  })
  return {
    head: { ...head, records: converted.map(([revision, bytes]) => [revision, bytes.length]) },
    records: Buffer.concat(converted.map(([, bytes]) => bytes)),
  }
}

interface ReplayContext {
  readonly dir: string
  readonly logFiles: readonly string[]
  readonly applied: number
  readonly decode: (body: Buffer) => LoggedBatch
}

function changesOf({ entries, torn, lost }: Replay, { dir, logFiles, applied, decode }: ReplayContext): Omit<LogInspection, 'logFiles'> {
  const remedy = logAdvice(dir)
  if (lost) {
    const { first, last, broken } = lost
    const count = `${Math.max(1, last - first + 1)} acknowledged ${last > first ? 'entries' : 'entry'} cannot be replayed`
    throw damageError(
      broken
        ? `the write-ahead log ${logFiles[broken.file]} is damaged: the entry at byte ${broken.offset} does not match its checksum, and ${count}`
        : `the write-ahead log (${logFiles.join(', ')}) is missing entry ${first}, and ${count}: ` +
            `a log file is damaged or truncated${entries.length === 0 ? `, or ${join(dir, dataName)} is damaged or an older copy` : ''}`,
      remedy,
    )
  }
  const changes = new Changes()
  for (const { sequence, body, file } of entries) {
    withFileErrors(logFiles[file] as string, remedy, () => {
      const batch = decode(body)
      changes.add(sequence, batch)
      for (const [revision] of batch.head.records) {
        checkRevision(revision)
        const record = changes.records.get(revision)
        if (record) decodeRecord(record, revision, { wants: () => false })
      }
    })
  }
  // The number of a torn entry is not used again, so its remains cannot be mistaken for a later entry.
  changes.sequence = torn?.sequence ?? applied + entries.length
  return { changes, tornTail: torn && `the entry at byte ${torn.offset} of ${logFiles[torn.file]}` }
}

function missingLog(dir: string, file: string): QuorateError {
  return damageError(`the write-ahead log ${file} is missing, so the latest writes may be lost`, logAdvice(dir))
}

function staleLog(dir: string, logFiles: readonly string[]): QuorateError {
  return damageError(
    `the write-ahead log (${logFiles.join(', ')}) is behind ${join(dir, dataName)}: a log file is damaged, missing or an older copy`,
    logAdvice(dir),
  )
}
