/**
 * Parses certificate signing requests (PKCS #10, RFC 2986). Approval decisions rest on this parser, while kubectl shows Go's
 * reading and TLS servers use OpenSSL's. It therefore rejects every request that another parser could read differently.
 */
import { createPublicKey, type KeyObject } from 'node:crypto'
import { formatIp } from '../api/ip.js'
import { messageOf } from '../base/errors.js'
import type { CertificateNames } from './certificate-names.js'
import { oids } from './certificates.js'
import { type Element, elements, hasOid, readDer, readString, tags } from './der-reader.js'
import { type Der, sequence, set } from './der.js'
import { pemBlocks } from '../base/pem.js'
import { isMlDsaKey, requireMlDsa } from './ml-dsa.js'
import { isSignedBy } from './request-signature.js'

export interface ParsedRequest {
  readonly names: CertificateNames
  readonly publicKey: KeyObject
  /** The subject for the certificate. */
  readonly subject: Der
  /** The value of the certificate's subjectAltName extension, if the request has names of a supported type. */
  readonly subjectAltName: Der | undefined
}

const attributesTag = 0xa0
/** The types of GeneralName that are copied into the certificate. Kubernetes drops the other types too. */
const nameTags = { email: 0x81, dns: 0x82, uri: 0x86, ip: 0x87 }

/** Throws a TypeError unless the text holds one request in strict DER that is signed by its own key. */
export function parseRequest(pem: string): ParsedRequest {
  const [body, algorithm, signature] = fields(readDer(requestBytes(pem)), 'outer structure', [tags.sequence, tags.sequence, tags.bitString])
  const [, subject, key, attributes] = fields(body, 'body', [tags.integer, tags.sequence, tags.sequence, attributesTag])
  const publicKey = verifiedKey(key, algorithm, body, signature)
  const { commonName, organizations, der } = readSubject(subject)
  const sans = requestedSans(attributes)
  const sansOf = (wanted: number): Element[] => sans.filter(({ tag }) => tag === wanted)
  const asciiOf = ({ content }: Element): string => readString({ tag: tags.ia5String, content })
  return {
    publicKey,
    subject: der,
    subjectAltName: sans.length > 0 ? sequence(joined(sans)) : undefined,
    names: {
      commonName,
      organizations,
      dnsNames: sansOf(nameTags.dns).map(asciiOf),
      emailAddresses: sansOf(nameTags.email).map(asciiOf),
      uris: sansOf(nameTags.uri).map(asciiOf),
      ipAddresses: sansOf(nameTags.ip).map(addressOf),
    },
  }
}

function requestBytes(pem: string): Der {
  const [block] = pemBlocks(pem)
  if (block?.type !== 'CERTIFICATE REQUEST') throw new TypeError('PEM block type must be CERTIFICATE REQUEST')
  // PEM parsers skip different kinds of malformed blocks, so with two requests an approver could be shown the other one.
  if (pem.split('BEGIN CERTIFICATE REQUEST', 3).length > 2) throw new TypeError('the PEM text must contain only one CERTIFICATE REQUEST')
  return block.der
}

function verifiedKey(key: Element, algorithm: Element, body: Element, signature: Element): KeyObject {
  if (isMlDsaKey(key.whole)) requireMlDsa()
  try {
    const publicKey = createPublicKey({ key: Buffer.from(key.whole), format: 'der', type: 'spki' })
    if (isSignedBy(publicKey, algorithm, body, signature)) return publicKey
  } catch (cause) {
    throw new TypeError(`cannot verify the signature of the certificate request: ${messageOf(cause)}`, { cause })
  }
  throw new TypeError('the certificate request is not signed by its own key')
}

function readSubject(subject: Element): Pick<CertificateNames, 'commonName' | 'organizations'> & { der: Der } {
  const rdns = elements(subject.content).map((rdn) => {
    if (rdn.tag !== tags.set) throw malformed('subject')
    return elements(rdn.content).map((attribute) => {
      const [id, value] = fields(attribute, 'subject', [tags.oid, undefined])
      return { whole: attribute.whole, id, text: readString(value) }
    })
  })
  const attributes = rdns.flat()
  const commonName = attributes.findLast(({ id }) => hasOid(id, oids.commonName))
  // Only the last common name is approved. Some verifiers use the first, so the others must not reach the certificate.
  const approved = rdns
    .map((rdn) => rdn.filter((attribute) => attribute === commonName || !hasOid(attribute.id, oids.commonName)))
    .filter((rdn) => rdn.length > 0)
  return {
    commonName: commonName?.text ?? '',
    organizations: attributes.filter(({ id }) => hasOid(id, oids.organization)).map(({ text }) => text),
    der: sequence(Buffer.concat(approved.map((rdn) => set(joined(rdn))))),
  }
}

function requestedSans(attributes: Element): Element[] {
  const extensions = elements(attributes.content)
    .map((attribute) => fields(attribute, 'attributes', [tags.oid, tags.set]))
    .filter(([id]) => hasOid(id, oids.extensionRequest))
    .flatMap(([, values]) => {
      const [list, other] = elements(values.content)
      if (list?.tag !== tags.sequence || other) throw malformed('extensions')
      return elements(list.content).map(readExtension)
    })
  const ids = new Set(extensions.map(({ id }) => Buffer.from(id.content).toString('hex')))
  if (ids.size < extensions.length) throw new TypeError('the certificate request contains duplicate requested extensions')
  const extension = extensions.find(({ id }) => hasOid(id, oids.subjectAltName))
  if (!extension) return []
  const names = readDer(extension.value.content)
  if (names.tag !== tags.sequence) throw malformed('subject alternative names')
  const supported = Object.values(nameTags)
  return elements(names.content).filter(({ tag }) => supported.includes(tag))
}

function readExtension(extension: Element): { id: Element; value: Element } {
  if (elements(extension.content).length === 3) {
    const [id, , value] = fields(extension, 'extensions', [tags.oid, tags.boolean, tags.octetString])
    return { id, value }
  }
  const [id, value] = fields(extension, 'extensions', [tags.oid, tags.octetString])
  return { id, value }
}

function addressOf({ content }: Element): string {
  if (content.length !== 4 && content.length !== 16) throw malformed('IP address')
  return formatIp({ family: content.length === 4 ? 'IPv4' : 'IPv6', value: BigInt(`0x${Buffer.from(content).toString('hex')}`) })
}

/** Returns the fields of a SEQUENCE, which must have exactly the expected tags. Undefined stands for any tag. */
function fields<const Tags extends readonly (number | undefined)[]>(
  element: Element,
  part: string,
  expected: Tags,
): { [Index in keyof Tags]: Element } {
  const found = element.tag === tags.sequence ? elements(element.content) : []
  if (found.length !== expected.length || found.some(({ tag }, i) => tag !== (expected[i] ?? tag))) throw malformed(part)
  return found as { [Index in keyof Tags]: Element }
}

function joined(values: readonly Pick<Element, 'whole'>[]): Der {
  return Buffer.concat(values.map(({ whole }) => whole))
}

function malformed(part: string): TypeError {
  return new TypeError(`the certificate request is malformed in its ${part}`)
}
