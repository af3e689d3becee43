/** The forms in which other loggers and editors pass a message on. */
export const wrappings: Readonly<Record<string, (message: string) => string>> = {
  'single quotes': (message) => message.replace(/\\*"/g, "'"),
  'typographic quotes': (message) => message.replace(/\\*"([^"\\]*)\\*"/g, '“$1”'),
  JSON: (msg) => JSON.stringify({ level: 'warn', msg }),
  logfmt: (message) => `time="2026-01-01T10:00:00Z" level=fatal msg=${JSON.stringify(message)}`,
  klog: (message) => `W0301 10:00:00.000000 1 run.go:7] ${message}`,
  'two levels of JSON': (error) => JSON.stringify({ log: `${JSON.stringify({ level: 'error', error })}\n`, stream: 'stderr' }),
}
