/** Writes logs in the structured klog format of Kubernetes components. */
import type { Clock } from '../clock.js'
import type { LogFields, Logger, LogLevel, LogSettings } from '../logger.js'
import { escapeText } from '../terminal-text.js'

/** The logger reads the format and the verbosity for each line, so a component can change them after it has read its configuration. */
export interface KlogOptions extends LogSettings {
  readonly clock: Clock
  write(line: string): void
  readonly name?: string
}

const debugVerbosity = 4
const severities: Readonly<Record<LogLevel, string>> = { debug: 'I', info: 'I', warn: 'W', error: 'E' }

export function klogLogger(options: KlogOptions, fields: LogFields = {}): Logger {
  const { clock, write, name = 'quorate' } = options
  const line = (level: LogLevel, message: string, more: LogFields = {}) => {
    const all = { ...fields, ...more }
    const now = new Date(clock.now())
    // JSON.stringify leaves C1 controls and bidirectional overrides as they are.
    write(escapeText((options.format === 'json' ? jsonLine : textLine)(now, level, name, message, all)))
  }
  return {
    debug(message, more) {
      if ((options.verbosity ?? 0) >= debugVerbosity) line('debug', message, more)
    },
    info: (message, more) => line('info', message, more),
    warn: (message, more) => line('warn', message, more),
    error: (message, more) => line('error', message, more),
    child: (more) => klogLogger(options, { ...fields, ...more }),
  }
}

const two = (value: number) => String(value).padStart(2, '0')

/** I1124 08:00:00.000000       1 name] "Message" key="value" */
function textLine(now: Date, level: LogLevel, name: string, message: string, fields: LogFields): string {
  const date = `${two(now.getUTCMonth() + 1)}${two(now.getUTCDate())}`
  const time = `${two(now.getUTCHours())}:${two(now.getUTCMinutes())}:${two(now.getUTCSeconds())}.${String(now.getUTCMilliseconds()).padStart(3, '0')}000`
  let text = `${severities[level]}${date} ${time} ${String(process.pid).padStart(7)} ${name}] ${JSON.stringify(message)}`
  for (const [key, value] of Object.entries(fields))
    if (value !== undefined) text += ` ${key}=${typeof value === 'number' || typeof value === 'boolean' ? value : JSON.stringify(value)}`
  return `${text}\n`
}

/** The format of Kubernetes: `ts` is in milliseconds, `err` holds the error, and only errors lack the verbosity `v`. */
function jsonLine(now: Date, level: LogLevel, name: string, message: string, { error, ...fields }: LogFields): string {
  const v = level === 'error' ? undefined : level === 'debug' ? debugVerbosity : 0
  const head = { ts: now.getTime(), caller: name, msg: message, v }
  // The head comes first in the line, and no field replaces one of its keys.
  return `${JSON.stringify({ ...head, err: error, ...fields, ...head })}\n`
}
