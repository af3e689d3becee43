/** Joins and splits addresses of the form HOST:PORT, in which an IPv6 address is in brackets. */

export interface HostPort {
  readonly host: string
  readonly port: number
}

/** Returns the host as it is written in a URL. */
export function withBrackets(host: string): string {
  return host.includes(':') ? `[${host}]` : host
}

/** Returns the host as sockets and certificates take it. */
export function withoutBrackets(host: string): string {
  return host.replace(/^\[|\]$/g, '')
}

export function joinHostPort(host: string, port: number | string): string {
  return `${withBrackets(host)}:${port}`
}

/** Splits at the last colon. Returns undefined if no port from 0 to 65535 follows it. The host can be empty, and is not validated. */
export function splitHostPort(text: string): HostPort | undefined {
  const [, host, digits] = /^(.*):(\d+)$/.exec(text) ?? []
  const port = Number(digits)
  return host === undefined || port > 65_535 ? undefined : { host: withoutBrackets(host), port }
}
