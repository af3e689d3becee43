/** Parses the certificates and keys that the doctor reads on a host. A private key arrives as its public key (redact.ts). */
import { createPublicKey, type KeyObject, X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { timestamp } from '../../../base/clock.js'
import { withoutBrackets } from '../../../base/host-port.js'
import { pemBlocks, pemCertificates } from '../../../base/pem.js'
import { unlessInvalid } from '../../objects/parsing.js'
import type { HostView } from '../view.js'

/** PEM text with its location. */
export interface Pem {
  /** The path on the host. For embedded data, it is the path of the kubeconfig. */
  readonly path: string
  /** The field of the kubeconfig that embeds the data. */
  readonly field?: string
  /** Undefined if the file does not exist. */
  readonly text: string | undefined
  readonly certificates: readonly X509Certificate[]
  readonly keys: readonly KeyObject[]
}

export async function readPem(view: HostView, path: string): Promise<Pem> {
  return parsePem(path, await view.file(path))
}

/** Skips the blocks that do not parse. */
export function parsePem(path: string, text: string | undefined, field?: string): Pem {
  const keys = pemBlocks(text ?? '').filter(({ type }) => type.endsWith('PUBLIC KEY'))
  return {
    path,
    field,
    text,
    certificates: pemCertificates(text ?? '').flatMap((block) => unlessInvalid(() => new X509Certificate(block)) ?? []),
    keys: keys.flatMap((block) => unlessInvalid(() => createPublicKey(block.text)) ?? []),
  }
}

/** Completes a sentence about a file that yields no certificate or key. */
export function whyUnusable({ text }: Pem, wanted: 'certificate' | 'key'): string {
  if (text === undefined) return 'does not exist'
  return text.trim() === '' ? 'is empty' : `is corrupt: it does not contain a valid ${wanted}`
}

export const startMs = ({ validFrom }: X509Certificate): number => Date.parse(validFrom)
export const endMs = ({ validTo }: X509Certificate): number => Date.parse(validTo)
export const isCurrent = (certificate: X509Certificate, nowMs: number): boolean =>
  startMs(certificate) <= nowMs && nowMs < endMs(certificate)

/** Returns whether one of the CAs signed the first certificate, directly or through the intermediate CAs that follow it. */
export function chainsTo([leaf, ...intermediates]: readonly X509Certificate[], cas: readonly X509Certificate[]): boolean {
  if (!leaf) return false
  if (cas.some(({ publicKey }) => leaf.verify(publicKey))) return true
  return intermediates[0] !== undefined && leaf.verify(intermediates[0].publicKey) && chainsTo(intermediates, cas)
}

/** Like Go's TLS clients, it ignores the common name. */
export function coversName(certificate: X509Certificate, name: string): boolean {
  return (isIP(name) ? certificate.checkIP(name) : certificate.checkHost(name, { subject: 'never' })) !== undefined
}

/** Returns the hostname or IP address of a URL, or nothing if the URL is invalid. */
export function hostsIn(urls: string | undefined): string[] {
  return (urls ?? '').split(',').flatMap((url) => (URL.canParse(url) ? withoutBrackets(new URL(url).hostname) || [] : []))
}

/** Describes a certificate in one line of evidence. */
export function summaryOf(certificate: X509Certificate): string {
  const { subject, issuer, fingerprint256 } = certificate
  const names = `subject ${oneLine(subject)}, issuer ${oneLine(issuer)}`
  return `${names}, valid from ${timestamp(startMs(certificate))} to ${timestamp(endMs(certificate))}, SHA-256 ${fingerprint256.slice(0, 11)}`
}

/** Node.js returns undefined for an empty name. */
const oneLine = (name: string | undefined): string => name?.replaceAll('\n', ', ') ?? 'empty'
