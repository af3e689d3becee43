/** The last line of defense for the terminal: no command prints a control character through the console. */
import { format } from 'node:util'
import { StatusError } from '../api/status.js'
import { messageOf } from '../base/errors.js'
import { GrpcError } from '../base/node/grpc/status.js'
import { escapeLine, escapeText } from '../base/terminal-text.js'

/**
 * Makes `console.log` and `console.error` escape control characters, which leaves the data of JSON output unchanged. They cannot tell
 * a line break in a field from one in the layout, so use `escapeLine` or `table` for fields. Write the contents of files, which must
 * stay exact, to `process.stdout`.
 */
export function escapeConsole(target: Pick<Console, 'log' | 'error'>): void {
  for (const method of ['log', 'error'] as const) {
    const print = target[method].bind(target)
    target[method] = (...values: unknown[]) => print(escapeText(format(...values)))
  }
}

/** Returns an error's message. Quorate's own line breaks are kept, and those in a server's message are escaped. */
export function errorText(error: unknown): string {
  let text = messageOf(error)
  for (let cause = error; cause instanceof Error; cause = cause.cause)
    if (cause instanceof StatusError || cause instanceof GrpcError) text = text.split(cause.message).join(escapeLine(cause.message))
  return text
}

/** Commander repeats the user's arguments in its errors, and writes them past the console. */
export function writeUsageError(text: string, write: (text: string) => void): void {
  write(escapeText(text))
}
