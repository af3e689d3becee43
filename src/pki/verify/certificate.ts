/** Reads the fields of a certificate that decide whether it is trusted (RFC 5280, sections 4.1 and 4.2). */
import { X509Certificate } from 'node:crypto'
import { pemBlocks } from '../../base/pem.js'
import { oids } from '../certificates.js'
import { type Element, elements, hasOid, tags } from '../der-reader.js'
import type { Der } from '../der.js'

/** The tags of the kinds of GeneralName that Go understands. */
export const nameTags = { email: 0x81, dns: 0x82, uri: 0x86, ip: 0x87 } as const

export interface NameConstraints {
  readonly permitted: readonly Element[]
  readonly excluded: readonly Element[]
}

/** The policy extensions. Policies are object identifiers in hex. Each limit is a number of certificates, and Infinity if it is not set. */
export interface PolicyRules {
  readonly policies: readonly string[]
  readonly mappings: readonly { readonly from: string; readonly to: string }[]
  readonly requireExplicitPolicy: number
  readonly inhibitPolicyMapping: number
  readonly inhibitAnyPolicy: number
}

export interface Certificate {
  readonly x509: X509Certificate
  /** The encoded names in hex, because an issuer must match byte for byte. */
  readonly subject: string
  readonly issuer: string
  readonly notBeforeMs: number
  readonly notAfterMs: number
  /** Is false for the certificates of old tools, which cannot have extensions. */
  readonly isVersion3: boolean
  readonly hasWeakSignature: boolean
  readonly basicConstraints: { readonly isCa: boolean; readonly intermediatesMax: number } | undefined
  /** Is false if the certificate lists key usages, and signing certificates is not among them. */
  readonly allowsSigning: boolean
  /** An empty list allows every usage. */
  readonly extendedUsages: readonly Element[]
  readonly alternativeNames: readonly Element[] | undefined
  readonly nameConstraints: NameConstraints | undefined
  readonly policyRules: PolicyRules
  readonly hasUnhandledExtension: boolean
}

interface Extension {
  readonly id: Element | undefined
  readonly isCritical: boolean
  readonly value: Element | undefined
}

const nameConstraintsId = '2.5.29.30'
const crlDistributionPointsId = '2.5.29.31'
const policyIds = { policies: '2.5.29.32', mappings: '2.5.29.33', constraints: '2.5.29.36', inhibitAny: '2.5.29.54' } as const
/** The extensions that may be critical. */
const handledIds = [
  oids.keyUsage,
  oids.basicConstraints,
  oids.subjectAltName,
  oids.extendedKeyUsage,
  nameConstraintsId,
  crlDistributionPointsId,
  ...Object.values(policyIds),
]
/** The signature algorithms that use MD2, MD5 or SHA-1, with RSA, DSA or ECDSA. */
const weakAlgorithmIds = [
  '1.2.840.113549.1.1.2',
  '1.2.840.113549.1.1.4',
  '1.2.840.113549.1.1.5',
  '1.3.14.3.2.29',
  '1.2.840.10040.4.3',
  '1.2.840.10045.4.1',
]
const keyCertSignBit = 0b100
const explicitTag = (number: number): number => 0xa0 | number
const implicitTag = (number: number): number => 0x80 | number

/** Throws if the certificate is malformed. */
export function readCertificate(x509: X509Certificate): Certificate {
  const [body, algorithm] = childrenOf(elements(x509.raw)[0])
  const fields = childrenOf(body)
  const version = fields[0]?.tag === explicitTag(0) ? childrenOf(fields.shift())[0] : undefined
  const [, , issuer, , subject] = fields
  const extensions = childrenOf(childrenOf(fields.find(({ tag }) => tag === explicitTag(3)))[0]).map(readExtension)
  const extensionValue = (id: string): Element | undefined => extensions.find((extension) => hasOid(extension.id, id))?.value
  const [basicConstraints, alternativeNames, nameConstraints] = [oids.basicConstraints, oids.subjectAltName, nameConstraintsId].map(
    extensionValue,
  )
  const keyUsages = extensionValue(oids.keyUsage)?.content.subarray(1) ?? new Uint8Array()
  return {
    x509,
    subject: hexOf(subject?.whole),
    issuer: hexOf(issuer?.whole),
    notBeforeMs: Date.parse(x509.validFrom),
    notAfterMs: Date.parse(x509.validTo),
    isVersion3: version?.content[0] === 2,
    hasWeakSignature: weakAlgorithmIds.some((id) => hasOid(childrenOf(algorithm)[0], id)),
    basicConstraints: basicConstraints && readBasicConstraints(basicConstraints),
    allowsSigning: keyUsages.every((byte) => byte === 0) || ((keyUsages[0] ?? 0) & keyCertSignBit) !== 0,
    extendedUsages: childrenOf(extensionValue(oids.extendedKeyUsage)),
    alternativeNames: alternativeNames && childrenOf(alternativeNames),
    nameConstraints: nameConstraints && readNameConstraints(nameConstraints),
    policyRules: readPolicyRules(extensionValue),
    hasUnhandledExtension: extensions.some(isUnhandled),
  }
}

/** Returns the certificates of a PEM bundle. As in Go's certificate pools, a malformed one is skipped. */
export function readBundle(pem: string): Certificate[] {
  return pemBlocks(pem).flatMap(({ type, der }) => {
    try {
      return type === 'CERTIFICATE' ? [readCertificate(new X509Certificate(der))] : []
    } catch {
      return []
    }
  })
}

function readExtension(extension: Element): Extension {
  const parts = childrenOf(extension)
  const isKnown = handledIds.some((id) => hasOid(parts[0], id))
  return {
    id: parts[0],
    isCritical: isTrue(parts[1]),
    // The value of another extension does not have to be DER.
    value: isKnown ? childrenOf(parts.at(-1))[0] : undefined,
  }
}

function isUnhandled({ id, isCritical, value }: Extension): boolean {
  if (!isCritical) return false
  if (!value) return true
  const isUnderstood = ({ tag }: Element): boolean => Object.values<number>(nameTags).includes(tag)
  if (hasOid(id, oids.subjectAltName)) return !childrenOf(value).some(isUnderstood)
  if (!hasOid(id, nameConstraintsId)) return false
  const { permitted, excluded } = readNameConstraints(value)
  return ![...permitted, ...excluded].every(isUnderstood)
}

function readBasicConstraints(value: Element): NonNullable<Certificate['basicConstraints']> {
  const parts = childrenOf(value)
  const length = parts.find(({ tag }) => tag === tags.integer)
  return { isCa: isTrue(parts[0]), intermediatesMax: limitOf(length) }
}

function readPolicyRules(extensionValue: (id: string) => Element | undefined): PolicyRules {
  const idsIn = (item: Element): string[] => childrenOf(item).map(({ whole }) => hexOf(whole))
  const constraints = childrenOf(extensionValue(policyIds.constraints))
  return {
    policies: childrenOf(extensionValue(policyIds.policies)).flatMap((policy) => idsIn(policy).slice(0, 1)),
    mappings: childrenOf(extensionValue(policyIds.mappings))
      .map(idsIn)
      .map(([from = '', to = '']) => ({ from, to })),
    requireExplicitPolicy: limitOf(constraints.find(({ tag }) => tag === implicitTag(0))),
    inhibitPolicyMapping: limitOf(constraints.find(({ tag }) => tag === implicitTag(1))),
    inhibitAnyPolicy: limitOf(extensionValue(policyIds.inhibitAny)),
  }
}

function limitOf(integer: Element | undefined): number {
  return integer ? Number.parseInt(hexOf(integer.content), 16) : Number.POSITIVE_INFINITY
}

function readNameConstraints(value: Element): NameConstraints {
  const namesIn = (number: number): Element[] =>
    childrenOf(childrenOf(value).find(({ tag }) => tag === explicitTag(number))).flatMap((subtree) => childrenOf(subtree).slice(0, 1))
  return { permitted: namesIn(0), excluded: namesIn(1) }
}

function childrenOf(element: Element | undefined): Element[] {
  return element ? elements(element.content) : []
}

function isTrue(element: Element | undefined): boolean {
  return element?.tag === tags.boolean && element.content[0] !== 0
}

function hexOf(bytes: Der = new Uint8Array()): string {
  return Buffer.from(bytes).toString('hex')
}
