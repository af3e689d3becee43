/** The audit log backend: writes one line for each event to a file or to standard output. */
import type { AuditEvent } from '../event.js'
import type { Logger } from '../../../base/logger.js'

export interface AuditLog {
  /** Undefined means that lines go to `print`. */
  readonly file: { append(text: string): void } | undefined
  readonly lineOf: (event: AuditEvent) => string
  /** Returns false if the line was dropped. Defaults to writing to standard output. */
  readonly print?: (line: string) => boolean
  readonly logger: Logger
}

/** Returns a function that writes events, and throws if it cannot. */
export function logAppender({ file, lineOf, print = printToStdout, logger }: AuditLog): (events: readonly AuditEvent[]) => void {
  let dropped = 0
  return (events) => {
    const lines = events.map(lineOf)
    try {
      if (file) file.append(`${lines.join('\n')}\n`)
      else if (!lines.every((line) => print(line))) throw new Error("cannot write to the API server's output")
    } catch (error) {
      dropped += events.length
      throw error
    }
    if (dropped > 0) logger.error('Resumed writing the audit log', { dropped })
    dropped = 0
  }
}

function printToStdout(line: string): boolean {
  process.stdout.write(`${line}\n`)
  return true
}
