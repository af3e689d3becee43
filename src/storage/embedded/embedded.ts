/** The embedded store runs the engine on LMDB. Its directory can be open in one process at a time. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '../../base/clock.js'
import { assert } from '../../base/errors.js'
import { type Logger, silentLogger } from '../../base/logger.js'
import { rmSync } from '../../base/node/busy-files.js'
import { warning } from '../../base/warning.js'
import { Engine } from '../engine/engine.js'
import { creationPermitName, damageError, dataName, logNames, restoreAdvice } from './data-files.js'
import { formatVersion } from './format/version.js'
import { type Inspection, inspectDirectory } from './inspect.js'
import { finishInstallation, installFiles } from './install.js'
import { takeLock } from './lock.js'
import { LoggedBackend } from './logged-backend.js'
import { RecordTable } from './record-table.js'
import { installSnapshot, isSnapshotFile, verifySnapshot } from './restore.js'
import { WriteAheadLog } from './write-ahead-log.js'
import { compactPeriodically } from './periodic-compaction.js'

export interface EmbeddedOptions {
  readonly dir: string
  readonly clock: Clock
  /** History is kept for one to two intervals, or forever with 0. Defaults to 5 minutes, as in kube-apiserver. */
  readonly compactionIntervalMs?: number
  /** If false, writes are acknowledged before they are durable. Use it only for tests. */
  readonly syncs?: boolean
  /** Puts are rejected while the records take more bytes than this. Defaults to no limit. */
  readonly quotaBytes?: number
  /** When true, a directory without a store is an error, unless it contains a creation permit (data-files.ts). */
  readonly mustExist?: boolean
  readonly logger?: Logger
  /** Called when the store cannot continue, because a write has failed or a read has found damage. */
  readonly onFailure?: (error: Error) => void
}

/**
 * Verifies the directory, migrates it if it has an older format, and opens it. Throws QuorateError StoreLocked when another process has
 * the directory, StoreFormatTooNew when a newer release wrote it, and StoreUnusable when it is damaged or cannot be written.
 */
export async function openEmbeddedStore(options: EmbeddedOptions): Promise<Engine> {
  const { dir, clock, compactionIntervalMs = 300_000, quotaBytes } = options
  const lock = takeLock(dir)
  const backend = await openBackend(options).catch((error: unknown) => {
    lock.release()
    throw error
  })
  const engine = new Engine(backend, clock, { quotaBytes })
  const stopCompaction = compactionIntervalMs > 0 ? compactPeriodically(engine, clock, compactionIntervalMs) : undefined
  const close = engine.close.bind(engine)
  engine.close = async () => {
    stopCompaction?.()
    await close()
    lock.release()
  }
  return engine
}

async function openBackend(options: EmbeddedOptions): Promise<LoggedBackend> {
  const { dir, clock, syncs, onFailure = () => undefined } = options
  const found = (await prepareFiles(options)) ?? inspectDirectory(dir)
  assert(found, 'the data files must exist after they are installed')
  rmSync(join(dir, creationPermitName), { force: true })
  const table = await RecordTable.open(join(dir, dataName), found.data)
  const log = new WriteAheadLog(dir, clock, { storeId: found.data.state.storeId, sequence: found.changes.sequence, syncs })
  const backend = new LoggedBackend(table, log, clock, onFailure)
  await backend.replay(found).catch(async (error: unknown) => {
    await backend.close()
    throw error
  })
  return backend
}

/** Leaves valid files of the current format in the directory. Returns their contents, or undefined if it wrote new files. */
async function prepareFiles({ dir, clock, mustExist, logger = silentLogger }: EmbeddedOptions): Promise<Inspection | undefined> {
  const file = join(dir, dataName)
  if (!logNames.some((name) => existsSync(join(dir, name))) && isSnapshotFile(file)) {
    logger.info('Restoring the snapshot that was copied into the data directory', { file })
    await installSnapshot(dir, verifySnapshot(file), { nowMs: clock.now() })
    return undefined
  }
  const found = inspectDirectory(dir)
  if (!found) {
    if (mustExist && !existsSync(join(dir, creationPermitName)))
      throw damageError(`${file} is missing, but this store has been started before`, restoreAdvice(dir))
    await installFiles(dir, {})
    return undefined
  }
  const { data, commit, changes, tornTail, logFiles } = found
  if (tornTail)
    logger.warn(
      warning('Dropping the last write-ahead log entry, which was not written completely', {
        changesNoResult: 'a write is acknowledged only after its entry is complete and synced',
      }),
      { entry: tornTail },
    )
  finishInstallation(dir, logFiles)
  if (data.version < formatVersion) logger.info('Migrating the data directory', { dir, from: data.version, to: formatVersion })
  else if (data.freePagesProblem)
    logger.warn(
      warning('Rebuilding the data file; its records are intact', { changesNoResult: 'every record is copied to the new file' }),
      { file, problem: data.freePagesProblem },
    )
  else return found
  await installFiles(dir, { source: { file, commit }, changes })
  return undefined
}
