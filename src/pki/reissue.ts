import type { KeyObject, X509Certificate } from 'node:crypto'
import { issue, type KeyPair, nameOf, oids, type Subject } from './certificates.js'
import { type Element, elements } from './der-reader.js'
import { oid } from './der.js'

/** The lifetime of every certificate that a local cluster issues. */
const lifetimeMs = 365 * 24 * 3600_000
/** The margin that new certificates get for clocks that differ. */
export const backdateMs = 5 * 60_000
const versionTag = 0xa0
const extensionsTag = 0xa3

interface Changes {
  readonly subject?: Subject
  readonly publicKey?: KeyObject
  readonly notBeforeMs?: number
  readonly notAfterMs?: number
}

/** Returns whether a certificate's lifetime is shorter than Quorate's, which means that a user has issued it. */
export function hasShortLifetime({ validFrom, validTo }: X509Certificate): boolean {
  return Date.parse(validTo) - Date.parse(validFrom) < lifetimeMs
}

/**
 * Returns a copy of a certificate, in PEM, that is valid for a year from now. Subject, SANs and usages stay byte for byte. The key stays
 * too, so renewal replaces one file and cannot leave a certificate next to the wrong key. `changes` overrides these defaults.
 */
export function reissue(certificate: X509Certificate, ca: KeyPair, nowMs: number, changes: Changes = {}): string {
  const fields = childrenOf(childrenOf(elements(certificate.raw)[0])[0])
  const subject = fields[fields[0]?.tag === versionTag ? 5 : 4] as Element
  const extensions = childrenOf(childrenOf(fields.find(({ tag }) => tag === extensionsTag))[0])
  // `issue` adds this extension itself.
  const issuerKeyId = Buffer.from(oid(oids.authorityKeyIdentifier))
  return issue(ca, {
    subject: changes.subject ? nameOf(changes.subject) : subject.whole,
    publicKey: changes.publicKey ?? certificate.publicKey,
    notBeforeMs: changes.notBeforeMs ?? nowMs - backdateMs,
    notAfterMs: changes.notAfterMs ?? nowMs + lifetimeMs,
    extensions: extensions.filter((each) => !issuerKeyId.equals((childrenOf(each)[0] as Element).whole)).map(({ whole }) => whole),
  })
}

function childrenOf(element: Element | undefined): Element[] {
  return element ? elements(element.content) : []
}
