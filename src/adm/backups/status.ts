/** The outcome of a node's latest backup, which the doctor reads. `reset` deletes it, so it never describes an earlier cluster. */
import { isRecord } from '../../base/record.js'
import { stateDirectory } from '../endpoint/manifests.js'

export const backupTaskName = 'backup'
export const backupIntervalHours = 6
export const backupStatusPath = `${stateDirectory}/backup-status.json`

export interface BackupStatus {
  /** The time of the latest backup that passed every step, in RFC 3339 format. */
  readonly succeededAt?: string | undefined
  /** True if that backup was not tested, although a restore on this node would need the same programs. */
  readonly lacksTest?: boolean
  /** The history of the latest backup. Other histories can be those of an earlier cluster on this host. */
  readonly history?: number | undefined
  /** The reason why the latest attempt failed. */
  readonly error?: string | undefined
}

/** Treats a missing or damaged file as no outcome, because the next backup replaces it. */
export function parseBackupStatus(text: string | undefined): BackupStatus {
  try {
    const status: unknown = JSON.parse(text ?? '{}')
    if (!isRecord(status)) return {}
    const history = typeof status.history === 'number' ? status.history : undefined
    return { succeededAt: stringOf(status.succeededAt), lacksTest: status.lacksTest === true, history, error: stringOf(status.error) }
  } catch {
    return {}
  }
}

export function backupStatusText(status: BackupStatus): string {
  return `${JSON.stringify({ version: 1, ...status })}\n`
}

function stringOf(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined
}
