/** Formats the errors of system calls as Go does, because users search for those messages. */
import { messageOf } from '../errors.js'
import { joinHostPort } from '../host-port.js'

export const goReasons: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EADDRINUSE: 'address already in use',
  EADDRNOTAVAIL: 'cannot assign requested address',
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection reset by peer',
  EHOSTUNREACH: 'no route to host',
  EISDIR: 'is a directory',
  ENETUNREACH: 'network is unreachable',
  ENOENT: 'no such file or directory',
  ENOTDIR: 'not a directory',
  ETIMEDOUT: 'connection timed out',
}

function reasonOf(error: unknown): string {
  return goReasons[(error as NodeJS.ErrnoException).code ?? ''] ?? messageOf(error)
}

/** Returns a message such as "open /etc/kubernetes/pki/ca.crt: no such file or directory". */
export function fileErrorText(error: unknown, path: string, operation: 'open' | 'stat' = 'open'): string {
  return `${operation} ${path}: ${reasonOf(error)}`
}

/** Returns a message such as "listen tcp 0.0.0.0:10250: bind: address already in use". */
export function listenErrorText(error: unknown, host: string, port: number, protocol: 'tcp' | 'udp' = 'tcp'): string {
  return `listen ${protocol} ${joinHostPort(host, port)}: bind: ${reasonOf(error)}`
}
