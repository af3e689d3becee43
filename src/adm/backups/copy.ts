/** Runs the administrator's command that copies a backup off the host. */
import { once } from 'node:events'
import { QuorateError } from '../../base/errors.js'
import { spawn } from '../../base/node/child-process.js'
import { directoryVariable } from '../config/backups.js'

const copyTimeoutMs = 3_600_000

/** The command's output goes to the journal. An error names only the program, because the arguments can contain a password. */
export async function copyBackup([program = '', ...words]: readonly string[], directory: string, signal: AbortSignal): Promise<void> {
  const args = words.map((word) => word.replaceAll(directoryVariable, directory))
  const child = spawn(program, args, { stdio: ['ignore', 'inherit', 'inherit'], signal, timeout: copyTimeoutMs, killSignal: 'SIGKILL' })
  const failure = await once(child, 'exit').then(
    ([code]) => (code === 0 ? undefined : code === null ? 'was killed, or took more than an hour' : `exited with ${String(code)}`),
    (error: unknown) => `cannot run (${(error as NodeJS.ErrnoException).code})`,
  )
  if (failure) throw new QuorateError('BackupFailed', `cannot copy ${directory} off this host: ${program} ${failure}`)
}
