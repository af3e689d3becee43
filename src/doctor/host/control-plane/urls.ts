/** Compares the URLs on which etcd listens with the URLs that its clients and peers use. */
import { joinHostPort } from '../../../base/host-port.js'

export interface Address {
  readonly scheme: string
  readonly host: string
  readonly port: string
}

export function addressOf(url: string): Address | undefined {
  const [, scheme = '', host, port = ''] = /^(?:(https?):\/\/)?(\[[^\]]+\]|[^:/]+)(?::(\d+))?\/?$/.exec(url) ?? []
  return host === undefined ? undefined : { scheme, host: host.replace(/[[\]]/g, ''), port }
}

export const addressesOf = (urls: readonly string[]): readonly Address[] => urls.flatMap((url) => addressOf(url) ?? [])

export const urlOf = ({ scheme, host, port }: Address): string => `${scheme}://${joinHostPort(host, port)}`

export const isLoopback = (host: string): boolean => host.startsWith('127.') || host === '::1' || host === 'localhost'
export const isWildcard = (host: string): boolean => host === '0.0.0.0' || host === '::'
const isName = (host: string): boolean => /[a-z]/i.test(host) && !host.includes(':')

/** Returns whether a listener accepts connections to an address of its host. A DNS name may resolve to any of its addresses. */
export function accepts(listener: Address, target: Address): boolean {
  const isSameHost = listener.host === target.host || isWildcard(listener.host) || isName(target.host)
  return isSameHost && listener.port === target.port && (target.scheme === '' || listener.scheme === target.scheme)
}
