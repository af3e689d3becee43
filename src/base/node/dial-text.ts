import { isIP } from 'node:net'
import { joinHostPort } from '../host-port.js'
import { goReasons } from './system-errors.js'

/** The destination of a connection attempt. */
export type DialTarget = { readonly host: string; readonly port: number } | { readonly socketPath: string }

const unverified = 'tls: failed to verify certificate: x509: '
// words-ok: Go's TLS client returns this message.
const unknownCa = `${unverified}certificate signed by unknown authority`
const outOfDate = `${unverified}certificate has expired or is not yet valid`
const certificateErrors: Readonly<Record<string, string>> = {
  DEPTH_ZERO_SELF_SIGNED_CERT: unknownCa,
  SELF_SIGNED_CERT_IN_CHAIN: unknownCa,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: unknownCa,
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: unknownCa,
  CERT_HAS_EXPIRED: outOfDate,
  CERT_NOT_YET_VALID: outOfDate,
}

type Failure = NodeJS.ErrnoException & { readonly errors?: readonly Error[]; readonly address?: string }

/** Formats a connection error as Go's net package does, because users search for those messages. */
export function dialText(error: Error, target: DialTarget): string {
  const { code = '', syscall, message, errors, address } = error as Failure
  // The name had several addresses and all of them failed. Report the first.
  if (errors?.[0]) return dialText(errors[0], target)
  if (code === 'ENOTFOUND' && 'host' in target) return `dial tcp: lookup ${target.host}: no such host`
  if (code === 'ECONNRESET' && syscall === undefined) return 'EOF'
  const reason = goReasons[code]
  if (reason === undefined) return certificateErrors[code] ?? message
  if (syscall !== 'connect') return `${syscall}: ${reason}`
  // For a hostname, report the resolved address. Report an IP as given, because a cluster IP may have been dialed at another address.
  const place = 'host' in target && !isIP(target.host) && address ? { host: address, port: target.port } : target
  return `dial ${placeOf(place)}: connect: ${reason}`
}

function placeOf(target: DialTarget): string {
  return 'socketPath' in target ? `unix ${target.socketPath}` : `tcp ${joinHostPort(target.host, target.port)}`
}
