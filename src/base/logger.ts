import type { Warning } from './warning.js'

/** A Logger writes structured logs: each entry has a constant message and optional fields. Never put a secret in a field. */
export interface Logger<WarnMessage extends string = Warning> {
  /** Logs a detail that is useful only for debugging. */
  debug(message: string, fields?: LogFields): void
  /** Logs a normal event. */
  info(message: string, fields?: LogFields): void
  /** Logs a problem that the component can work around. */
  warn(message: WarnMessage, fields?: LogFields): void
  /** Logs a failure. */
  error(message: string, fields?: LogFields): void
  /** Returns a logger that adds `fields` to every entry. */
  child(fields: LogFields): Logger<WarnMessage>
}

/** LogFields are the named values of a log entry. */
export type LogFields = Readonly<Record<string, unknown>>

/** The settings of a component's log. */
export interface LogSettings {
  /** Debug messages are logged at 4 and above. */
  readonly verbosity?: number
  /** "json" selects JSON lines. Any other value selects text. */
  readonly format?: string
}

export const logLevels = ['debug', 'info', 'warn', 'error'] as const
export type LogLevel = (typeof logLevels)[number]

export function isLogLevel(text: string): text is LogLevel {
  return (logLevels as readonly string[]).includes(text)
}

/** Returns a logger that drops entries below `level`. */
export function loggerFrom(level: LogLevel, logger: Logger): Logger {
  const sinkOf = (each: LogLevel): Logger => (logLevels.indexOf(each) < logLevels.indexOf(level) ? silentLogger : logger)
  return {
    debug: (message, fields) => sinkOf('debug').debug(message, fields),
    info: (message, fields) => sinkOf('info').info(message, fields),
    warn: (message, fields) => sinkOf('warn').warn(message, fields),
    error: (message, fields) => sinkOf('error').error(message, fields),
    child: (fields) => loggerFrom(level, logger.child(fields)),
  }
}

/** Drops every line; for tests that do not look at logs. */
export const silentLogger: Logger = {
  debug() {},
  info() {},
  warn() {},
  error() {},
  child: () => silentLogger,
}
