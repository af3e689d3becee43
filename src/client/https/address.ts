/** The parts of a URL in the form that sockets and headers need. */
import { unescape as percentDecode } from 'node:querystring'
import { joinHostPort, withoutBrackets } from '../../base/host-port.js'

const defaultPorts: Readonly<Record<string, number>> = { 'http:': 80, 'https:': 443, 'socks5:': 1080, 'socks5h:': 1080 }

export interface Address {
  /** A name or an IP address, without brackets. */
  readonly host: string
  readonly port: number
}

export function addressOf({ protocol, hostname, port }: URL): Address {
  return { host: withoutBrackets(hostname), port: Number(port || defaultPorts[protocol]) }
}

export function addressText({ host, port }: Address): string {
  return joinHostPort(host, port)
}

export interface Login {
  readonly username: string
  readonly password: string
}

/** Returns the user name and password in a URL, or undefined if it has neither. */
export function loginOf({ username, password }: URL): Login | undefined {
  return username || password ? { username: percentDecode(username), password: percentDecode(password) } : undefined
}

export function basicAuthorization({ username, password }: Login): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`
}
