import type { Warning } from '../base/warning.js'

/** Writes log lines in CoreDNS's format, such as "[INFO] plugin/reload: …". */
export interface DnsLog {
  /** Writes a line without a prefix. */
  line(text: string): void
  info(text: string): void
  warning(text: Warning): void
  error(text: string): void
  fatal(text: string): void
  /** Returns a logger that prefixes lines with a plugin's name. */
  of(plugin: string): DnsLog
}

export function dnsLog(line: (text: string) => void, prefix = ''): DnsLog {
  const level = (name: string) => (text: string) => line(`[${name}] ${prefix}${text}`)
  return {
    line,
    info: level('INFO'),
    warning: level('WARNING'),
    error: level('ERROR'),
    fatal: level('FATAL'),
    of: (plugin) => dnsLog(line, `plugin/${plugin}: `),
  }
}
